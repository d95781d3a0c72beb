//! A guest's waitlist entries: joining, the list with its offers, and leaving.

use std::cmp::Reverse;

use holdfast_api::doors::waitlist::{WaitlistView, view};
use holdfast_app::holds::HoldDraft;
use holdfast_app::instant;
use holdfast_engine::ids::WaitId;
use holdfast_engine::limits::WAITLIST_OFFER_S_MAX;
use holdfast_engine::waitlist::{Entry, Status};

use super::reserve::sign_in_first;
use super::summary::{Room, Summary, plainly};
use super::wish::Wish;
use crate::limits::OWN_WAITLIST_SHOWN_MAX;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "book/waitlist.html")]
struct Page<'a> {
    v: &'a Visit,
    items: Vec<Item<'a>>,
}

struct Item<'a> {
    entry: WaitlistView,
    summary: Summary<'a>,
    is_open: bool,
    /// The hold that is offered, and until when.
    offer: Option<(String, String)>,
}

pub async fn list(v: Visit) -> Answer {
    let caller = v.may_as_guest("get /v1/waitlist/{id}").await?;
    // The engine has no index of entries by guest, so this reads all of them.
    let state = v.state.clone();
    let search = async move { Ok(state.reader().waitlist_entries_by(caller.acting())) };
    let mut entries = v.in_bulk(search).await?;
    entries.sort_by_key(|entry| Reverse((entry.is_open(), entry.created_ms)));
    let items = entries.iter().take(OWN_WAITLIST_SHOWN_MAX).map(|entry| Item::of(&v, entry));
    v.render(&Page { v: &v, items: items.collect::<Result<_, _>>()? })
}

pub async fn join(v: Visit, form: Form) -> Answer {
    // The price is set with the offer.
    let wish = Wish::posted(&form).for_total(None);
    if v.user.is_none() {
        return sign_in_first(&v, &wish);
    }
    let caller = v.may_as_guest("post /v1/waitlist").await?;
    let draft = HoldDraft { ttl_s: WAITLIST_OFFER_S_MAX, ..wish.hold(&v)?.check()? };
    let key = form.key(&caller, &draft.meaning())?;
    let Err(error) = v.state.on_behalf_of(&caller).join_waitlist(&draft, key).await else {
        return v.done("/waitlist", v.t("You are on the waitlist."));
    };
    match Problem::from(error).of_stay(&draft) {
        problem if problem.code == "waitlist.not_needed" => v.see(wish.address()),
        problem => Err(plainly(&v, problem)),
    }
}

pub async fn leave(v: Visit, Id(id): Id<WaitId>) -> Answer {
    let caller = v.may_as_guest("delete /v1/waitlist/{id}").await?;
    v.state.on_behalf_of(&caller).leave_waitlist(id).await?;
    v.done("/waitlist", v.t("You have left the waitlist."))
}

impl<'a> Item<'a> {
    fn of(v: &'a Visit, record: &Entry) -> Result<Self, Problem> {
        let (reader, entry) = (v.state.reader(), view(&v.state, record)?);
        let hotel = reader.hotel(record.wish.hotel).ok_or_else(Problem::internal)?;
        let rooms = entry.lines.iter().map(|line| {
            let guests = (line.quantity, line.adults, line.children_ages.as_slice());
            Room::of(v, line.rate_plan_id.map(|id| id.0), guests)
        });
        let offer = match record.status {
            Status::Offered(id) => reader.hold(id),
            _ => None,
        };
        let offer =
            offer.map(|it| (it.terms.id.to_string(), instant::local(it.expires_ms, &hotel.zone)));
        let summary = Summary { v, hotel, stay: record.wish.stay, rooms: rooms.collect() };
        Ok(Self { entry, summary, is_open: record.is_open(), offer })
    }

    fn leave(&self) -> String {
        format!("/waitlist/{}/leave", self.entry.id)
    }
}
