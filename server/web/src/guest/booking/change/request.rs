//! Reads a change from its fields. `/room` names one room, which `/gives_up` cancels. With `/adds`, the
//! lines are added to the booking's own.

use holdfast_api_types::change::{ChangeBody, ChangeDraft};
use holdfast_api_types::hold::{LineBody, LineView, Names};
use holdfast_api_types::principal::Principal;
use holdfast_api_types::room::RoomChangeBody;
use holdfast_engine::booking::rooms::Rooms;
use holdfast_marketplace::bookings::Visible;

use crate::guest::booking::stay_fields::StayFields;
use crate::ledger::initiators;
use crate::prelude::*;

pub fn operation(fields: &StayFields) -> Operation {
    match (fields.has("/room"), fields.has("/gives_up")) {
        (false, _) => Operation::ChangeBooking,
        (true, false) => Operation::ChangeRoom,
        (true, true) => Operation::GiveUpRoom,
    }
}

/// `None` if the change is of the whole booking.
pub fn named_room(found: &Visible, fields: &StayFields) -> Result<Option<Rooms>, Problem> {
    let Some(number) = fields.text("/room") else { return Ok(None) };
    let room = number.parse().ok().and_then(|number| found.booking.terms.room(number));
    room.map(Some).ok_or_else(|| Problem::not_found("room"))
}

pub fn draft(
    ctx: &PageContext,
    caller: &Principal,
    found: &Visible,
    fields: &StayFields,
) -> Result<ChangeDraft, Problem> {
    let currency = found.booking.terms.currency;
    let chosen = fields.text("/initiated_by").unwrap_or_default();
    let initiated_by = initiators(caller).into_iter().find(|it| ctx.code(it) == chosen);
    if ctx.is_portal() && initiated_by.is_none() {
        return Err(ctx.own_fault("/initiated_by", ctx.t("Choose whose wish it is.")));
    }
    let body = ChangeBody {
        check_in: fields.date(ctx, "/check_in")?,
        check_out: fields.date(ctx, "/check_out")?,
        expected_total: fields.total(ctx)?,
        initiated_by,
        fee: fields.staff_amount(ctx, "/fee", currency)?,
        reason: fields.text("/reason"),
        override_restrictions: fields.overrides(ctx),
        ..ChangeBody::default()
    };
    let Some(room) = named_room(found, fields)? else {
        return ChangeBody { lines: lines(ctx, found, fields)?, ..body }.check();
    };
    let of_room = RoomChangeBody {
        from: fields.date(ctx, "/from")?.filter(|_| fields.has("/rate_plan_id")),
        rate_plan_id: fields.text("/rate_plan_id"),
        check_in: body.check_in,
        check_out: body.check_out,
        adults: fields.number(ctx, "/adults")?,
        children_ages: fields.has("/adults").then_some(fields.ages(ctx, "/children_ages")?),
        agreed_total: fields.staff_amount(ctx, "/agreed_total", currency)?,
        override_restrictions: body.override_restrictions,
        expected_total: body.expected_total,
        initiated_by,
        fee: body.fee,
        reason: body.reason,
        ..RoomChangeBody::default()
    };
    let mut draft = of_room.check(room.numbers.start)?;
    if let Some(room) = &mut draft.room {
        room.gives_up = fields.has("/gives_up");
    }
    Ok(draft)
}

fn lines(
    ctx: &PageContext,
    found: &Visible,
    fields: &StayFields,
) -> Result<Option<Vec<LineBody>>, Problem> {
    let typed = fields.lines(ctx)?;
    if !fields.has("/adds") {
        return Ok(typed);
    }
    let terms = &found.booking.terms;
    let booked = Names::of(ctx.state.reader(), &found.hotel, terms).lines_of(terms);
    Ok(typed.map(|added| booked.into_iter().map(unchanged).chain(added).collect()))
}

fn unchanged(line: LineView) -> LineBody {
    LineBody {
        room_type_id: line.room_type_id.map(|id| id.0.to_string()).unwrap_or_default(),
        rate_plan_id: line.rate_plan_id.map(|id| id.0.to_string()).unwrap_or_default(),
        quantity: line.quantity,
        adults: line.adults,
        children_ages: line.children_ages,
        check_in: line.check_in.map(|night| night.0.to_string()),
        check_out: line.check_out.map(|night| night.0.to_string()),
        ..LineBody::default()
    }
}
