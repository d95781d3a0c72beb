//! Each command of the log as one line for an operator.
//!
//! **Invariant:** only ids, dates, numbers and our own words: no text that a client chose.

use holdfast_engine::ari::Target;
use holdfast_engine::command::{
    Act, Allot, Along, Cold, Hold, Pay, Principal, RecordStep, SetHotelStatus, Transact,
};
use holdfast_engine::ids::{HotelIx, PartnerId, RatePlanIx, RoomTypeIx, UserId};
use holdfast_engine::quote::tax::Scope;
use holdfast_engine::{Command, Reader, Verb};
use holdfast_marketplace::origin::OperationCode;

pub fn who(command: &Command) -> String {
    let door = command.origin.as_ref().map_or(0, |origin| origin.door);
    match command.verb.principal() {
        _ if OperationCode(door).is_operator() => "operator".to_owned(),
        None => "system".to_owned(),
        Some(Principal::Guest(id)) => format!("guest {}", UserId(id)),
        Some(Principal::Partner(id)) => format!("partner {}", PartnerId(id)),
        Some(Principal::Admin(id)) => format!("admin {}", UserId(id)),
        Some(Principal::Agent(id)) => format!("agent {}", UserId(id)),
    }
}

pub fn of(verb: &Verb, reader: &Reader) -> String {
    let say = Words(reader);
    match verb {
        Verb::Genesis(it) => format!("begin with a horizon of {} nights", it.horizon_nights),
        Verb::Tick(_) => "advance the log's clock".to_owned(),
        Verb::Sweep(it) => format!("expire up to {} holds that are due", it.holds_max),
        Verb::Archive(it) => format!("archive bookings that ended {} days ago", it.days),
        Verb::Cold(Cold::Keep(keep)) => format!("keep {keep} answers in memory"),
        Verb::Cold(Cold::Recall(it)) => format!("recall the ended hold {}", it.hold.terms.id),
        Verb::SetVersion(it) => format!("switch to {} {}", it.of.key(), it.of.text(it.version)),
        Verb::ConfirmFeed(it) => match it.upto {
            Some(upto) => format!("note that {} has read the feed up to {upto}", it.reader),
            None => format!("forget the feed's reader {}", it.reader),
        },
        Verb::AddPartner(it) => format!("add partner {}", it.id),
        Verb::AddHotel(it) => format!("add hotel {}", it.id),
        Verb::ChangeHotel(it) => format!("change hotel {}", say.hotel(it.hotel)),
        Verb::SetHotelStatus(it) => say.status(it),
        Verb::AddRoomType(it) => format!("add room type {} to {}", it.id, say.hotel(it.hotel)),
        Verb::ChangeRoomType(it) => format!("change room type {}", say.room(it.room_type)),
        Verb::RemoveRoomType(it) => format!("remove room type {}", say.room(it.room_type)),
        Verb::AddRatePlan(it) => format!("add rate plan {} to {}", it.id, say.room(it.room_type)),
        Verb::ChangeRatePlan(it) => format!("change rate plan {}", say.plan(it.rate_plan)),
        Verb::RemoveRatePlan(it) => format!("remove rate plan {}", say.plan(it.rate_plan)),
        Verb::Allot(it) => say.allot(it),
        Verb::Hold(it) => format!("hold {} for {} s as {}", say.stay(it), it.ttl_s, it.id),
        Verb::Extend(it) => format!("extend {} to {} s from now", it.hold, it.ttl_s),
        Verb::Release(it) => format!("release {}", it.hold),
        Verb::BeginPayment(it) => format!("begin the payment of {}", it.hold),
        Verb::DeclinePayment(it) => format!("note that the payment of {} failed", it.hold),
        Verb::Confirm(it) => format!("book {} as {}", it.hold, it.booking),
        Verb::Modify(it) => format!("change {}", it.booking),
        Verb::Cancel(it) => format!("cancel {}", it.booking),
        Verb::Undo(it) => format!("undo the last step of {}", it.booking),
        Verb::Decide(it) => {
            let act = match &it.act {
                Act::Cancel(act) => format!("cancel {}", act.booking),
                Act::Modify(act) => format!("change {}", act.booking),
                Act::NoShow(act) => format!("mark {} as a no-show", act.booking),
            };
            format!("{act} for the {}", it.cause.initiator.name())
        }
        Verb::CheckIn(it) => format!("check in {}", it.booking),
        Verb::CheckOut(it) => format!("check out {}", it.booking),
        Verb::NoShow(it) => format!("mark {} as a no-show", it.booking),
        Verb::JoinWaitlist(it) => format!("wait for {} as {}", say.stay(&it.wish), it.id),
        Verb::LeaveWaitlist(it) => format!("take {} off the waitlist", it.id),
        Verb::AddBlock(it) => format!("block rooms in {} as {}", say.hotel(it.hotel), it.id),
        Verb::ChangeBlock(it) => format!("change block {}", it.block),
        Verb::ReleaseBlock(it) => format!("release block {}", it.block),
        Verb::AddPromo(it) => format!("add promotion {} of {}", it.id, it.partner),
        Verb::ChangePromo(it) => format!("change a promotion of {}", it.partner),
        Verb::RemovePromo(it) => format!("remove a promotion of {}", it.partner),
        Verb::SetTaxes(it) => match it.scope {
            Scope::Country => format!("set the country's taxes from {}", it.from),
            Scope::Province(code) => format!("set the taxes of TH-{code} from {}", it.from),
        },
        Verb::Transact(it) => say.transaction(it),
    }
}

/// Commands name things by their places in the catalogue, which never change.
struct Words<'a>(&'a Reader);

impl Words<'_> {
    fn hotel(&self, ix: HotelIx) -> String {
        known(self.0.hotel(ix).map(|it| it.id))
    }

    fn room(&self, ix: RoomTypeIx) -> String {
        known(self.0.room_type(ix).map(|it| it.id))
    }

    fn plan(&self, ix: RatePlanIx) -> String {
        known(self.0.rate_plan(ix).map(|it| it.id))
    }

    fn status(&self, set: &SetHotelStatus) -> String {
        format!("set hotel {} to {:?}", self.hotel(set.hotel), set.status).to_lowercase()
    }

    fn stay(&self, Hold { lines, stay, .. }: &Hold) -> String {
        let rooms = lines.iter().map(|it| format!("{} × {}", it.quantity, self.room(it.room_type)));
        let rooms = rooms.collect::<Vec<_>>().join(", ");
        format!("{rooms} from {} to {}", stay.check_in, stay.check_out)
    }

    fn allot(&self, Allot { lines, .. }: &Allot) -> String {
        let Some((first, others)) = lines.split_first() else { return "apply no lines".to_owned() };
        let target = match (first.rate_plan, first.target) {
            (Some(plan), _) => self.plan(plan),
            (None, Target::RoomType(room)) => self.room(room),
            (None, Target::Hotel(hotel)) => self.hotel(hotel),
        };
        let more = others.last().map(|it| format!(", and {} more up to {}", others.len(), it.seq));
        let seq = first.seq;
        let from = first.from;
        let to = first.to;
        let more = more.unwrap_or_default();
        format!("apply bulk line {seq} to {target} from {from} to {to}{more}")
    }

    fn transaction(&self, Transact { along, notes, writes, .. }: &Transact) -> String {
        let along = along.iter().map(|along| match along {
            Along::AddPartner(it) => format!("add partner {}", it.id),
            Along::ChangeHotel(it) => format!("change hotel {}", self.hotel(it.hotel)),
            Along::SetHotelStatus { set, .. } => self.status(set),
            Along::Suspend { partner, .. } => format!("take the hotels of {partner} off sale"),
            Along::Resume { partner, .. } => format!("put the hotels of {partner} back on sale"),
            Along::Transfer { hotel, to, .. } => format!("give {} to {to}", self.hotel(*hotel)),
            Along::DestroyKeys { keys, .. } => format!("destroy {} of a guest's keys", keys.len()),
            Along::Allot { allot, .. } => format!("import: {}", self.allot(allot)),
            Along::AllotIfUnchanged { allot, .. } => format!("calendar: {}", self.allot(allot)),
            Along::AllotStaged(it) => {
                format!("import: apply all staged lines or none to {}", self.hotel(it.hotel))
            }
            Along::Pay(pay) => payment(pay),
            Along::AddHotel(it) => format!("add hotel {}", it.id),
            Along::Archive(keys) => format!("archive {} records", keys.len()),
            Along::Withhold(it) => {
                let verb = if it.reason.is_some() { "withhold" } else { "offer" };
                format!("{verb} room type {}", self.room(it.room_type))
            }
            Along::AddRoomType(it) => {
                format!("add room type {} to {}", it.id, self.hotel(it.hotel))
            }
            Along::ChangeRoomType(it) => format!("change room type {}", self.room(it.room_type)),
            Along::AddRatePlan(it) => {
                format!("add rate plan {} to {}", it.id, self.room(it.room_type))
            }
            Along::ChangeRatePlan(it) => format!("change rate plan {}", self.plan(it.rate_plan)),
        });
        let notes = notes.iter().map(|note| format!("record {}: {}", note.subject, note.action));
        let parts: Vec<_> = along.chain(notes).collect();
        if parts.is_empty() {
            return format!("write {} of the registry's records", writes.len());
        }
        parts.join("; ")
    }
}

fn payment(pay: &Pay) -> String {
    match pay {
        Pay::Record(RecordStep { booking, number, step, .. }) => {
            let kind = step.kind.name();
            let state = format!("{:?}", step.state).to_lowercase();
            let of = step.of.map(|of| format!(", for step {of}")).unwrap_or_default();
            format!("record step {number} of {booking}: {kind} of {} is {state}{of}", step.amount)
        }
        Pay::Agreed(id) => format!("limit the card of {id} to what it costs now"),
        Pay::Await(it) => format!("let {} wait {} s for a transfer", it.hold, it.window_s),
        Pay::Arrive(it) => format!("book {} as {}: its transfer has arrived", it.hold, it.booking),
    }
}

fn known(id: Option<impl ToString>) -> String {
    id.map_or_else(|| "(unknown)".to_owned(), |id| id.to_string())
}
