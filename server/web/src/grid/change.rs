//! The calendar's actions: change a range, and undo a change.
//!
//! The engine applies lines one by one and compares nothing, so all of them are first checked for
//! conflicts and tried on a copy. A node does that for one change of a hotel at a time. A write
//! through the API or another node between that check and the log is not noticed.
//! **Invariant:** an undo writes only what this server has signed, and only over what it undoes.

use std::sync::Arc;

use axum::Json;
use holdfast_app::ari::{Source, submit};
use holdfast_app::principal::Principal;
use holdfast_app::waits;
use holdfast_contract::ari::Refusal;
use holdfast_engine::Outcome;
use holdfast_engine::ari::{LineOutcome, LineRefusal, OnConflict};
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::codec::encode;
use holdfast_engine::command::Allot;
use holdfast_engine::dry_run::DryRun;
use holdfast_engine::ids::HotelId;
use http::StatusCode;
use tokio::sync::OwnedMutexGuard;

use super::asked::{self, Seen, at_field, is_scripted};
use super::edit::{Edit, Step};
use super::rows::{Field, Nights, Row, Stored, UNSET};
use super::sheet::month_of;
use super::warnings;
use crate::limits::{UNDO_BYTES_IN_ADDRESS_MAX, UNDO_BYTES_MAX};
use crate::prelude::*;

/// A posted form, and the hotel that its sender may write.
#[derive(Clone)]
struct Action {
    v: Visit,
    form: Form,
    caller: Arc<Principal>,
    hotel: Arc<Hotel>,
}

pub async fn save(v: Visit, Id(id): Id<HotelId>, form: Form) -> Answer {
    let (action, _turn) = Action::begin(v, id, form).await?;
    let (nights, edit, inverse) = action.apart(Action::prepare_change).await?;
    let Action { v, form, .. } = &action;
    let range =
        if nights.from == nights.to { v.date(nights.from) } else { v.stay(nights.from, nights.to) };
    let is_changed = action.write(&edit, on_conflict(form)).await?;
    let mut notice = if is_changed {
        let text = match form.text("/closed") {
            "1" => v.t("Closed for sale: {0}."),
            "0" => v.t("Opened for sale: {0}."),
            _ => v.t("Saved for {0}."),
        };
        text.with(range)
    } else {
        v.t("Nothing changed: these nights had those values already.").to_owned()
    };
    if is_changed && form.text("/closed") == "1" {
        notice = format!("{notice} {}", v.t("Bookings that you already have are not cancelled."));
    }
    let finish = move |action: &Action| {
        let undo = inverse.filter(|it| is_changed && !it.0.is_empty()).map(|it| action.signed(&it));
        Ok((undo, edit.0.iter().any(|step| stays_closed(&action.v, step))))
    };
    let (undo, stays_closed) = action.apart(finish).await?;
    if stays_closed {
        let why =
            v.t("Some nights stay closed, because their room type or the whole hotel is closed.");
        notice = format!("{notice} {why}");
    }
    action.done(nights, &notice, (is_changed, undo))
}

pub async fn undo(v: Visit, Id(id): Id<HotelId>, form: Form) -> Answer {
    let (action, _turn) = Action::begin(v, id, form).await?;
    let edit = action.apart(Action::prepare_undo).await?;
    action.write(&edit, OnConflict::Reject).await?;
    let Some(Step { nights, .. }) = edit.0.first() else { return Err(Problem::internal()) };
    let notice = if edit.0.iter().any(|step| step.value(Field::Price) == Some(UNSET)) {
        action.v.t(
            "The change is undone. A price cannot be removed, so nights that had none are closed.",
        )
    } else {
        action.v.t("The change is undone.")
    };
    action.done(*nights, notice, (true, None))
}

impl Action {
    async fn begin(
        v: Visit,
        id: HotelId,
        form: Form,
    ) -> Result<(Self, OwnedMutexGuard<()>), Problem> {
        let caller = v.may("post /v1/ari").await?;
        let hotel = v.state.on_behalf_of(&caller).own_hotel(id)?;
        let turn = waits::outside(v.frame.turn(id.0)).await;
        Ok((Self { v, form, caller, hotel }, turn))
    }

    /// Runs long work away from the door's thread.
    async fn apart<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Self) -> Result<T, Problem> + Send + 'static,
    ) -> Result<T, Problem> {
        let action = self.clone();
        self.v.in_bulk(async move { work(&action) }).await
    }

    /// The edit that the form asks for, and its inverse if that is small enough.
    fn prepare_change(&self) -> Result<(Nights, Edit, Option<Edit>), Problem> {
        let Self { v, form, hotel, .. } = self;
        let (nights, values) = (asked::nights(v, form, hotel)?, asked::values(v, form, hotel)?);
        let reader = v.state.reader();
        let edit = asked::edit(v, form, &Row::all(reader, hotel), (nights, &values))?;
        let seen = Seen::of(form).ok_or_else(Problem::version_mismatch)?;
        let inverse = edit.inverse(reader);
        // What changes nothing overwrites nothing: this may be a second click.
        if !inverse.0.is_empty()
            && let Some(step) = edit.0.iter().find(|step| seen.is_stale(v, step))
        {
            let detail = v.t(
                "Somebody else changed “{0}” after you opened the calendar, so nothing was saved. The calendar now shows their values. Save again to replace them.",
            );
            return Err(v.own_problem(detail.with(step.row.full_name(v))));
        }
        self.try_out(&edit, OnConflict::Accept)?.map_or(Ok(()), |refusal| {
            let limit = values.iter().find(|(field, _)| Field::LIMITS.contains(field));
            Err(match (refusal, limit) {
                (LineRefusal::MaxBelowMin, Some((field, _))) => {
                    at_field(Refusal::at(field.pointer(), refusal))
                }
                (LineRefusal::PriceOutsideBounds | LineRefusal::TooLarge, _) => {
                    at_field(refusal.into())
                }
                _ => refused(refusal),
            })
        })?;
        let most = if is_scripted(form) { UNDO_BYTES_MAX } else { UNDO_BYTES_IN_ADDRESS_MAX };
        let inverse = Some(inverse).filter(|inverse| inverse.text().len() <= most);
        let too_large = inverse.is_none().then(|| v.t("This change is too large to be undone."));
        let warnings = warnings::of(v, hotel, &edit).chain(too_large.map(Into::into));
        let warning = warnings.collect::<Vec<_>>().join(" ").replace('`', "");
        // Consent is given to the words that were shown, and to no others.
        let has_consent = form.flag("anyway") && form.text("warned") == warning;
        if !warning.is_empty() && !has_consent {
            return Err(v.own_fault("anyway", warning));
        }
        Ok((nights, edit, inverse))
    }

    fn prepare_undo(&self) -> Result<Edit, Problem> {
        let (v, token) = (&self.v, self.form.text("undo"));
        let body = token.split_once('-').map(|(_, body)| body);
        // Hashes are compared in constant time.
        let is_signed = |body: &&str| {
            blake3::hash(self.sign(body).as_bytes()) == blake3::hash(token.as_bytes())
        };
        let read = body.filter(is_signed).and_then(|body| {
            let (mark, text) = body.split_once('-')?;
            Some((mark, Edit::parse(text, &Row::all(v.state.reader(), &self.hotel))?))
        });
        let (mark, edit) =
            read.ok_or_else(|| v.own_problem(v.t("This change can no longer be undone.")))?;
        let is_done = || edit.inverse(v.state.reader()).0.is_empty();
        if mark != edit.mark(v.state.reader()).to_string() && !is_done() {
            let detail = v.t("These nights were changed again since, so nothing was undone.");
            return Err(v.own_problem(detail));
        }
        self.try_out(&edit, OnConflict::Reject)?.map_or(Ok(edit), |refusal| Err(refused(refusal)))
    }

    /// The first refusal of the edit on a copy of the hotel.
    fn try_out(
        &self,
        edit: &Edit,
        on_conflict: OnConflict,
    ) -> Result<Option<LineRefusal>, Problem> {
        let (state, Source { partner, principal, name }) = (&self.v.state, self.source());
        let allot = Allot { principal, partner, source: name, lines: edit.lines(on_conflict) };
        let copy = DryRun::of(state.reader(), self.hotel.ix, state.now_ms());
        match copy.map(|mut copy| copy.apply(allot)) {
            Some(Outcome::Allotted(outcomes)) => Ok(first_refusal(&outcomes)),
            _ => Err(Problem::internal()),
        }
    }

    /// Whether it changed anything.
    async fn write(&self, edit: &Edit, on_conflict: OnConflict) -> Result<bool, Problem> {
        let (v, source) = (&self.v, self.source());
        let outcomes = submit(v.state.app(), &source, edit.lines(on_conflict)).await?.made;
        let is_changed = outcomes.contains(&LineOutcome::Applied);
        match first_refusal(&outcomes) {
            None => Ok(is_changed),
            Some(refusal) if !is_changed => Err(refused(refusal)),
            Some(_) => Err(v.own_problem(v.t(
                "Only a part was saved, because the hotel changed at the same moment. Check the calendar, and save again.",
            ))),
        }
    }

    fn source(&self) -> Source {
        Source { partner: self.hotel.partner, principal: self.caller.acting(), name: String::new() }
    }

    /// An inverse with the checksum of what it may overwrite.
    fn signed(&self, inverse: &Edit) -> String {
        self.sign(&format!("{}-{}", inverse.mark(self.v.state.reader()), inverse.text()))
    }

    fn sign(&self, body: &str) -> String {
        let signed = encode(&("undo", self.hotel.id, self.caller.user, body));
        format!("{:032x}-{body}", self.v.state.sealer().digest(&signed))
    }

    fn done(
        &self,
        nights: Nights,
        notice: &str,
        (is_changed, undo): (bool, Option<String>),
    ) -> Answer {
        if is_scripted(&self.form) {
            return Ok(Json(json!({"notice": notice, "changed": is_changed, "undo": undo}))
                .into_response());
        }
        let (id, month) = (self.hotel.id, month_of(nights.from));
        let page = self.form.number("page").ok().flatten().unwrap_or(1);
        let undo = undo.map(|undo| format!("&undo={undo}")).unwrap_or_default();
        self.v
            .done(format!("/partner/hotels/{id}/calendar?month={month}&page={page}{undo}"), notice)
    }
}

/// Unless the sender has accepted a shortage, the engine refuses one that arises after the check.
fn on_conflict(form: &Form) -> OnConflict {
    if form.flag("anyway") { OnConflict::Accept } else { OnConflict::Reject }
}

fn first_refusal(outcomes: &[LineOutcome]) -> Option<LineRefusal> {
    outcomes
        .iter()
        .find_map(|it| if let LineOutcome::Rejected(why) = it { Some(*why) } else { None })
}

fn refused(refusal: LineRefusal) -> Problem {
    let Refusal { code, message, .. } = refusal.into();
    Problem::new(StatusCode::UNPROCESSABLE_ENTITY, &code, message)
}

/// Whether the step opens nights that a row above it keeps closed.
fn stays_closed(v: &Visit, step: &Step) -> bool {
    let (Row::Room(room) | Row::Plan(room, _)) = &step.row else { return false };
    let cells = || Row::Room(Arc::clone(room)).read(v.state.reader(), step.nights);
    step.value(Field::Closed) == Some(0)
        && cells().iter().any(|(_, it)| matches!(it, Stored::Room(cell, _) if cell.closed()))
}
