//! What waits for an admin's decision: new hotels, changes and additions, and new partners.

use holdfast_api_types::page::Paging;
use holdfast_api_types::principal::Principal;
use holdfast_engine::catalogue::{Hotel, HotelStatus};
use holdfast_engine::ids::HotelIx;

use super::labels::partner_name;
use crate::limits::CONSOLE_SHORT_LIST_MAX;
use crate::prelude::*;

/// What waits, of one kind.
pub struct Queue {
    pub kind: &'static str,
    pub total: usize,
    /// The address of the whole list.
    pub all: &'static str,
    /// The oldest.
    pub items: Vec<Item>,
}

pub struct Item {
    pub name: String,
    pub note: String,
    pub href: String,
}

/// The queues that are not empty.
pub async fn queues(ctx: &PageContext, with_partners: bool) -> Result<Vec<Queue>, Problem> {
    let caller = ctx.may(Operation::ListAdditions).await?;
    let owned = ctx.clone();
    let read = async move {
        let all = [hotels(&owned), changes(&owned), additions(&owned, &caller)?].into_iter();
        let all = all.chain(with_partners.then(|| partners(&owned)));
        Ok(all.filter(|queue| queue.total > 0).collect())
    };
    ctx.in_bulk(read).await
}

fn hotels(ctx: &PageContext) -> Queue {
    let reader = ctx.state.reader();
    let pending =
        reader.hotels_with(HotelStatus::Pending, HotelIx(0)).filter_map(|ix| reader.hotel(ix));
    Queue {
        kind: ctx.t("New hotel"),
        total: reader.count_hotels(HotelStatus::Pending),
        all: "/admin/hotels?status=pending",
        items: pending.take(CONSOLE_SHORT_LIST_MAX).map(|it| item(ctx, &it)).collect(),
    }
}

fn changes(ctx: &PageContext) -> Queue {
    let reader = ctx.state.reader();
    let oldest = ctx.state.app.changes_waiting(None).take(CONSOLE_SHORT_LIST_MAX);
    let hotels = oldest.filter_map(|change| reader.hotel_by_id(change.hotel));
    Queue {
        kind: ctx.t("Changed listing"),
        total: ctx.state.count_changes_waiting(),
        all: "/admin/hotels?status=changed",
        items: hotels.map(|hotel| item(ctx, &hotel)).collect(),
    }
}

fn additions(ctx: &PageContext, caller: &Principal) -> Result<Queue, Problem> {
    let paging = Paging { limit: Some(CONSOLE_SHORT_LIST_MAX), ..Paging::default() };
    let items = ctx.state.additions_waiting(caller, &paging)?.items.into_iter().map(|it| Item {
        name: ctx.hotel_name(&it.hotel_id),
        note: ctx.name(&it.name).to_owned(),
        href: format!("/admin/additions#{}", it.id),
    });
    Ok(Queue {
        kind: ctx.t("New photo or room type"),
        total: ctx.state.count_additions_waiting(),
        all: "/admin/additions",
        items: items.collect(),
    })
}

fn partners(ctx: &PageContext) -> Queue {
    let reader = ctx.state.reader();
    let ids = ctx.state.app.pending_partners();
    let mut pending: Vec<_> = ids.filter_map(|id| reader.partner(id)).collect();
    pending.sort_by_key(|partner| partner.created_ms);
    let items = pending.iter().take(CONSOLE_SHORT_LIST_MAX).map(|partner| Item {
        name: partner.name.clone(),
        note: ctx.t("Applied on {0}").with(ctx.date(in_thailand(partner.created_ms))),
        href: format!("/admin/partners/{}", partner.id),
    });
    Queue {
        kind: ctx.t("New partner"),
        total: pending.len(),
        all: "/admin/partners?status=pending",
        items: items.collect(),
    }
}

fn item(ctx: &PageContext, hotel: &Hotel) -> Item {
    let partner = partner_name(ctx, hotel.partner);
    Item {
        name: ctx.name(&hotel.draft.name).to_owned(),
        note: format!("{} · {partner}", ctx.province(hotel.draft.province)),
        href: format!("/admin/hotels/{}", hotel.id),
    }
}
