//! A guest's waitlist entries: joining, the list with its offers, and leaving.

use holdfast_api_types::hold::draft::HoldDraft;
use holdfast_api_types::instant;
use holdfast_api_types::page::Paging;
use holdfast_api_types::waitlist::WaitlistView;
use holdfast_engine::ids::WaitId;
use holdfast_engine::limits::WAITLIST_OFFER_S_MAX;
use holdfast_engine::waitlist::{Entry, Status};
use holdfast_marketplace::waitlist::view::show_entry;

use super::reserve::sign_in_first;
use super::stay_fields::StayFields;
use super::summary::{Room, Summary, plainly};
use crate::limits::OWN_WAITLIST_SHOWN_MAX;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "guest/booking/waitlist.html")]
struct Page<'a> {
    ctx: &'a PageContext,
    items: Vec<Item<'a>>,
}

struct Item<'a> {
    entry: WaitlistView,
    summary: Summary<'a>,
    is_open: bool,
    /// The hold that is offered, and until when.
    offer: Option<(String, String)>,
}

pub async fn list(ctx: PageContext) -> Answer {
    let caller = ctx.may_as_guest(Operation::ListWaitlistEntries).await?;
    let app = ctx.state.app.clone();
    let paging = Paging { limit: Some(OWN_WAITLIST_SHOWN_MAX), ..Paging::default() };
    let work =
        async move { app.on_behalf_of(&caller).own_waitlist(&paging).map_err(Problem::from) };
    let entries = ctx.in_bulk(work).await?.items;
    let items = entries.iter().map(|entry| Item::of(&ctx, entry));
    ctx.render(&Page { ctx: &ctx, items: items.collect::<Result<_, _>>()? })
}

pub async fn join(ctx: PageContext, form: Form) -> Answer {
    // The price is set with the offer.
    let fields = StayFields::of_form(&form).for_total(None);
    if ctx.user.is_none() {
        return sign_in_first(&ctx, &fields);
    }
    let caller = ctx.may_as_guest(Operation::JoinWaitlist).await?;
    let draft = HoldDraft { ttl_s: WAITLIST_OFFER_S_MAX, ..fields.hold(&ctx)?.check()? };
    let key = form.key(&caller, &draft.meaning())?;
    let Err(error) = ctx.state.on_behalf_of(&caller).join_waitlist(&draft, key).await else {
        return ctx.done("/waitlist", ctx.t("You are on the waitlist."));
    };
    match Problem::from(error).of_stay(&draft) {
        problem if problem.code == "waitlist.not_needed" => ctx.see(fields.address()),
        problem => Err(plainly(&ctx, problem)),
    }
}

pub async fn leave(ctx: PageContext, Id(id): Id<WaitId>) -> Answer {
    let caller = ctx.may_as_guest(Operation::LeaveWaitlist).await?;
    ctx.state.on_behalf_of(&caller).leave_waitlist(id).await?;
    ctx.done("/waitlist", ctx.t("You have left the waitlist."))
}

impl<'a> Item<'a> {
    fn of(ctx: &'a PageContext, record: &Entry) -> Result<Self, Problem> {
        let reader = ctx.state.reader();
        let entry = show_entry(&ctx.state.app, record)?;
        let hotel = reader.hotel(record.wish.hotel).ok_or_else(Problem::internal)?;
        let rooms = entry.lines.iter().map(|line| {
            let plan = line.rate_plan_id.map(|id| id.0);
            Room::of(ctx, plan, line.quantity, line.adults, &line.children_ages)
        });
        let offer = match record.status {
            Status::Offered(id) => reader.hold(id),
            _ => None,
        };
        let offer =
            offer.map(|it| (it.terms.id.to_string(), instant::local(it.expires_ms, &hotel.zone)));
        let summary = Summary {
            ctx,
            hotel,
            stay: record.wish.stay,
            nights: record.wish.stay.nights().into(),
            rooms: rooms.collect(),
            numbers: None,
        };
        Ok(Self { entry, summary, is_open: record.is_open(), offer })
    }

    fn leave(&self) -> String {
        format!("/waitlist/{}/leave", self.entry.id)
    }
}
