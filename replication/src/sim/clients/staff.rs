//! What a client does as the hotel's staff: it sends each command that no guest sends once, while
//! guests book and faults happen.
//!
//! **Invariant**: no allotment is lowered, so `never oversold` holds without exceptions.

use holdfast_engine::Verb;
use holdfast_engine::block::{BlockDraft, BlockLine};
use holdfast_engine::catalogue::{DateChanges, RatePlanDraft};
use holdfast_engine::command::{
    AddBlock, AddPromo, AddRatePlan, AddRoomType, Archive, ChangeBlock, ChangeHotel, ChangePromo,
    ChangeRatePlan, ChangeRoomType, ReleaseBlock, RemovePromo, RemoveRatePlan, RemoveRoomType,
    SetTaxes,
};
use holdfast_engine::ids::{BlockId, PromoId, RatePlanId, RatePlanIx, RoomTypeId, RoomTypeIx};
use holdfast_engine::limits::ARCHIVE_DAYS_DEFAULT;
use holdfast_engine::money::Currency;
use holdfast_engine::promo::{Period, PromoCode, PromoDraft};
use holdfast_engine::quote::Discount;
use holdfast_engine::quote::tax::{Rates, Scope};

use super::Client;
use crate::fixture::{hotel_draft, room_type_draft};
use crate::sim::hotel::{self, ADMIN, HOTEL, PARTNER, ROOM_TYPE, rate_plan_draft};

impl Client {
    pub async fn run_as_staff(mut self) {
        for verb in [block(), catalogue(), promotion(), administration()].concat() {
            self.pause(2_000).await;
            if *self.stop.borrow() {
                return;
            }
            self.send(verb).await;
        }
    }
}

/// A block that competes with the guests for one room.
fn block() -> Vec<Verb> {
    let block = BlockId(1);
    let principal = ADMIN;
    let draft = |definite| BlockDraft {
        name: "Group".into(),
        stay: hotel::stay(0..1),
        lines: vec![BlockLine { room_type: ROOM_TYPE, rooms: 1 }],
        definite,
        release_on: None,
    };
    vec![
        Verb::AddBlock(AddBlock { id: block, hotel: HOTEL, principal, draft: draft(false) }),
        Verb::ChangeBlock(ChangeBlock { block, principal, version: None, draft: draft(true) }),
        Verb::ReleaseBlock(ReleaseBlock { block, principal, version: None }),
    ]
}

/// Another room type and rate plan, which nobody books, so that they can be removed.
fn catalogue() -> Vec<Verb> {
    let hotel = HOTEL;
    let room_type = RoomTypeIx(1);
    let rate_plan = RatePlanIx(2);
    let principal = ADMIN;
    let version = None;
    let room = room_type_draft;
    let plan = rate_plan_draft;
    let fixed = RatePlanDraft { date_changes: DateChanges::WhileFree, ..plan() };
    vec![
        Verb::ChangeHotel(ChangeHotel { hotel, principal, version, draft: hotel_draft() }),
        Verb::AddRoomType(AddRoomType { id: RoomTypeId(2), hotel, principal, draft: room() }),
        Verb::AddRatePlan(AddRatePlan { id: RatePlanId(2), room_type, principal, draft: plan() }),
        Verb::ChangeRoomType(ChangeRoomType { room_type, principal, version, draft: room() }),
        Verb::ChangeRatePlan(ChangeRatePlan { rate_plan, principal, version, draft: fixed }),
        Verb::RemoveRatePlan(RemoveRatePlan { rate_plan, principal }),
        Verb::RemoveRoomType(RemoveRoomType { room_type, principal }),
    ]
}

fn promotion() -> Vec<Verb> {
    let partner = PARTNER;
    let principal = ADMIN;
    let code = || PromoCode::new("SAVE").expect("a valid code");
    let draft = |share_bp| PromoDraft {
        discount: Discount::PercentBp(share_bp),
        currency: Currency::THB,
        booking: Period::default(),
        stay: Period::default(),
        min_nights: 1,
        hotels: Vec::new(),
        uses_max: None,
        money_max: None,
    };
    let add = AddPromo { id: PromoId(1), partner, principal, code: code(), draft: draft(500) };
    let change = ChangePromo { partner, code: code(), principal, version: None, draft: draft(900) };
    let remove = RemovePromo { partner, code: code(), principal, version: None };
    vec![Verb::AddPromo(add), Verb::ChangePromo(change), Verb::RemovePromo(remove)]
}

fn administration() -> Vec<Verb> {
    let rates = Rates { vat_bp: Some(1_000), ..Rates::default() };
    let from = hotel::first_night();
    let taxes = SetTaxes { principal: ADMIN, version: None, scope: Scope::Country, from, rates };
    vec![
        Verb::SetTaxes(taxes),
        Verb::Archive(Archive::after(ARCHIVE_DAYS_DEFAULT)),
        // For the worlds that began on rules without cold records.
        hotel::keep_few_answers(),
    ]
}
