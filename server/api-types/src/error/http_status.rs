//! Converts the application's errors to problem documents.
//!
//! The table of codes gives the status; this module gives the `detail` of the individual case.

mod incomplete;

use holdfast_engine::ari::LineRefusal;
use holdfast_engine::refusal::{Cap, Reason};
use holdfast_engine::{Code, Night};
use http::StatusCode;

use crate::counted::{self, are, rooms_are};
use crate::error::calendar::{CalendarError, UnusedValue, Warning};
use crate::error::refused::{self, Decided, Layer, NearestStay, Price, Refused};
use crate::error::{Error, KeyError, PaymentError, Unavailable};
use crate::explain::NearestView;
use crate::language::Message;
use crate::limits::PERSONAL_BYTES_MAX;
use crate::message;
use crate::money::Money;
use crate::problem::{Blocker, FieldError, Problem, codes};
use crate::quote::{Priced, QuoteView};

/// `Retry-After` for a caller who has reached a limit whose entries expire within a day, in
/// seconds.
const SHARE_RETRY_AFTER_S: u32 = 600;
/// `Retry-After` while a payment is in progress, in seconds.
const PAYMENT_RETRY_AFTER_S: u32 = 2;
/// `Retry-After` while the card provider refuses the deployment's account, in seconds.
const PAYMENT_UNAVAILABLE_RETRY_AFTER_S: u32 = 60;

impl From<Error> for Problem {
    fn from(error: Error) -> Self {
        match error {
            Error::Invalid(problem) => problem,
            Error::Refused(refused) => of_refused(&refused),
            Error::NotFound(thing) => Self::not_found(thing.name()),
            Error::LineNotFound { line, thing } => line_not_found(line, thing.name()),
            Error::VersionMismatch => Self::version_mismatch(),
            Error::CurrencyMismatch(currency) => Self::field(
                "/expected_total/currency",
                "currency.mismatch",
                message!("this is sold in {currency}", currency = currency.code()),
            ),
            Error::SaleByGuest => {
                Self::forbidden("Only the hotel can set `channel` or `complimentary`.")
            }
            Error::ExceptionByGuest => {
                Self::forbidden("Only the hotel can override restrictions or agree a price.")
            }
            Error::AgreedCurrency(currency) => Self::field(
                "/agreed_total/currency",
                "currency.mismatch",
                message!("this is sold in {currency}", currency = currency.code()),
            ),
            Error::RoomGivenUp => Self::new(
                StatusCode::CONFLICT,
                "booking.state",
                "This room was given up. Add another room instead.",
            ),
            Error::PaidMeanwhile => Self::version_mismatch().of_request(),
            Error::GuestErased => {
                Self::field("/guest", "field.required", "the guest's data has been erased")
            }
            Error::PersonalTooLong => {
                let detail = message!(
                    "guest and requests may have at most {most} bytes together",
                    most = PERSONAL_BYTES_MAX
                );
                Self::field("/guest", "text.too_long", detail)
            }
            Error::HotelStatus(decided) => {
                let detail = "The hotel's status does not allow this; read the hotel.";
                Self::conflict("hotel.state", detail).decided(decided)
            }
            Error::Revoked => crate::error::account::TokenRefusal::Revoked.into(),
            Error::Account(error) => error.into(),
            Error::Event(error) => error.into(),
            Error::Webhook(error) => error.into(),
            Error::Permission(error) => error.into(),
            Error::PendingWrites => Self::new(
                StatusCode::FORBIDDEN,
                "partner.pending",
                "The organisation can change nothing more until an admin has approved it.",
            ),
            Error::PartnerStatus(status) => Self::conflict(
                "partner.state",
                message!(
                    "The organisation's status is `{status}`; approve it first.",
                    status = status.name()
                ),
            ),
            Error::HotelIncomplete(missing) => incomplete::problem(&missing),
            Error::Photo(error) => error.into(),
            Error::Promo(error) => error.into(),
            Error::LastOffering => Self::conflict(
                "hotel.incomplete",
                "The hotel is on sale and would have nothing to book. Add a replacement first.",
            ),
            Error::NightsArchived { first } => {
                let detail = message!(
                    "must not be before {first}; earlier nights are only in the PostgreSQL mirror",
                    first
                );
                Self::field("?from", "field.range", detail)
            }
            Error::Calendar(error) => of_calendar(*error),
            Error::Import(error) => error.into(),
            Error::Search(error) => error.into(),
            Error::Key(error) => of_key(error),
            Error::Payment(error) => of_payment(&error),
            Error::Receipt(error) => error.into(),
            Error::Unavailable(error) => of_unavailable(error),
            Error::TooLarge => Self::new(
                StatusCode::PAYLOAD_TOO_LARGE,
                "request.too_large",
                "The change is too large for one log entry; nothing was changed.",
            ),
            Error::Internal => Self::internal(),
        }
    }
}

impl Problem {
    /// Sets the position of the log's decision, and marks a stored answer.
    fn decided(mut self, decided: Option<Decided>) -> Self {
        if let Some(decided) = decided {
            self.index = Some(decided.index);
            self.replayed = decided.replayed;
        }
        self
    }
}

/// 404 that names the field with the unknown id.
fn line_not_found(line: usize, what: &str) -> Problem {
    let mut problem = Problem::not_found(what);
    let pointer = format!("/lines/{line}/{what}_id");
    let error = FieldError::new(pointer, &problem.code, problem.message.clone());
    problem.errors = vec![error];
    problem
}

fn of_calendar(error: CalendarError) -> Problem {
    let invalid = |pointer: &str, refusal: LineRefusal| {
        Problem::field(pointer, "field.invalid", crate::ari::Refusal::from(refusal).message)
    };
    match error {
        CalendarError::NightOutside { pointer, sellable } => {
            let detail = message!(
                "must be between {low} and {high}",
                low = sellable.from,
                high = sellable.to
            );
            Problem::field(pointer, "field.range", detail)
        }
        CalendarError::NightsReversed => {
            Problem::field("/to", "date.order", "must not be before `from`")
        }
        CalendarError::NoWeekday => invalid("/days", LineRefusal::NoWeekday),
        CalendarError::NoValue => invalid("/rows", LineRefusal::NothingToWrite),
        CalendarError::OutOfRange { field, range } => {
            let detail = message!(
                "must be between {low} and {high}",
                low = range.start(),
                high = range.end()
            );
            Problem::field(field.pointer(), "field.range", detail)
        }
        CalendarError::UnknownRow => {
            let detail = "must be ids of this hotel, its room types or its rate plans";
            Problem::field("/rows", "calendar.row_unknown", detail)
        }
        CalendarError::Unused { field, why } => {
            let refusal = match why {
                UnusedValue::NeedsRoomType => LineRefusal::HotelTakesClosedOnly,
                UnusedValue::DerivedPrice => LineRefusal::DerivedPrice,
                UnusedValue::NeedsRatePlan | UnusedValue::NeedsRatePlanBesideRooms => {
                    LineRefusal::NeedsRatePlan
                }
            };
            invalid(field.pointer(), refusal)
        }
        CalendarError::TooManyCells => {
            let detail = "That is too much for one change. Choose fewer nights.";
            Problem::field("/to", "field.range", detail)
        }
        CalendarError::HistoryGone(since) => {
            let since = crate::instant::utc(since);
            let detail = message!("The history of this calendar reaches back to {since}.", since);
            Problem::new(StatusCode::GONE, "calendar.history_gone", detail)
        }
        CalendarError::Future(pointer) => {
            Problem::field(pointer, "instant.invalid", "must not be in the future")
        }
        CalendarError::HistoryTooLarge => {
            let detail = "That is too much history for one request. Choose fewer hotels or nights.";
            Problem::field("?to", "field.range", detail)
        }
        CalendarError::NoPriceToChange => Problem::field(
            "/price",
            "field.invalid",
            "These nights have no price to raise or lower.",
        ),
        CalendarError::Stale(_) | CalendarError::UndoStale => Problem::version_mismatch(),
        CalendarError::Warned(warnings) => {
            Problem::invalid(warnings.iter().map(of_warning).collect())
        }
        CalendarError::ValueRefused { field, refusal } => invalid(field.pointer(), refusal),
        CalendarError::Refused(refusal) => {
            Problem::conflict("calendar.refused", crate::ari::Refusal::from(refusal).message)
        }
        CalendarError::PartlySaved(decided) => Problem::conflict(
            "calendar.refused",
            "Only a part was saved, because the hotel changed at the same moment. Check the \
             calendar, and save again.",
        )
        .decided(Some(decided)),
        CalendarError::UndoInvalid => {
            Problem::field("/undo", "calendar.undo_invalid", "This change can no longer be undone.")
        }
    }
}

fn of_warning(warning: &Warning) -> FieldError {
    let (pointer, detail) = match warning {
        Warning::Overbooked(_) => ("/allotment", "More rooms than that are already held or sold."),
        Warning::PriceJump { .. } => ("/price", "The price is zero, or far from the present one."),
        Warning::OccupancyPrices(_) => ("/price", "Prices by number of adults apply instead."),
        Warning::TooLargeToUndo => ("/to", "This change is too large to be undone."),
    };
    FieldError::new(pointer.to_owned(), "calendar.warning", detail)
}

fn of_key(error: KeyError) -> Problem {
    match error {
        KeyError::Reused => Problem::new(
            StatusCode::UNPROCESSABLE_ENTITY,
            "idempotency.key_reused",
            "This Idempotency-Key was used for another request; use a new key.",
        ),
        KeyError::InProgress => Problem::conflict(
            "idempotency.in_progress",
            "The first request with this Idempotency-Key is still in progress; try again soon.",
        )
        .of_request()
        .retry_after(1),
        KeyError::ShareRunning => Problem::new(
            StatusCode::TOO_MANY_REQUESTS,
            "idempotency.in_flight",
            "You have too many requests with an Idempotency-Key in flight; wait for one.",
        )
        .of_request()
        .retry_after(1),
    }
}

fn of_payment(error: &PaymentError) -> Problem {
    match error {
        PaymentError::MethodUnknown(methods) => {
            let methods: Vec<_> = methods.iter().map(|method| format!("`{method}`")).collect();
            let methods = methods.join(", ");
            let detail = message!("must be one of this deployment's methods: {methods}", methods);
            Problem::field("/payment/method", "payment.method_unknown", detail)
        }
        PaymentError::MethodNotTaken => {
            let detail = "cannot pay for this stay; choose another method";
            Problem::field("/payment/method", "payment.method_not_taken", detail)
        }
        PaymentError::NeedsDeposit => Problem::new(
            StatusCode::UNPROCESSABLE_ENTITY,
            "payment.method_not_taken",
            "This booking is paid at the hotel, so it cannot get a rate with a deposit. Book that rate separately.",
        ),
        PaymentError::TooManyFailures { retry_after_s, of_network } => {
            let detail = if *of_network {
                "Too many payments from your network have failed. Sign in with a verified e-mail address, or wait."
            } else {
                "Too many of your cards were declined. Pay in another way, or wait."
            };
            Problem::new(StatusCode::TOO_MANY_REQUESTS, "payment.too_many_failures", detail)
                .retry_after(*retry_after_s)
        }
        PaymentError::TooManyCodes { retry_after_s } => Problem::new(
            StatusCode::TOO_MANY_REQUESTS,
            "payment.too_many_codes",
            "You have asked for too many PromptPay codes in a day. Pay by card, or wait.",
        )
        .retry_after(*retry_after_s),
        PaymentError::NotOpen { most, currency } => {
            let code = currency.code();
            let detail = message!(
                "must be 1 to {most} minor units of {code}, which is what is open",
                most,
                code
            );
            Problem::field("/amount", "payment.amount", detail)
        }
        PaymentError::CauseByGuest => {
            Problem::forbidden("Only the hotel or an admin can name a `fee` or another initiator.")
        }
        PaymentError::FeeTooHigh { most, currency } => {
            let code = currency.code();
            let detail = message!(
                "must be at most {most} minor units of {code}: a fee cannot be raised, and only the \
                 guest's own wish costs one",
                most,
                code
            );
            Problem::field("/fee", "payment.fee", detail)
        }
        PaymentError::FeeChanged { fee, currency } => Problem::conflict(
            "price.changed",
            "The fee differs from the one you expected; see `fee`.",
        )
        .with("fee", Money::new(*fee, *currency)),
        PaymentError::NotReversible => Problem::conflict(
            "payment.not_reversible",
            "Only a step that staff have entered can be reversed: once, and before money is \
             returned because of it.",
        ),
        PaymentError::WebhookProviderUnknown => {
            let detail = "This deployment takes no webhooks from this provider.";
            Problem::new(StatusCode::NOT_FOUND, "payment.provider_unknown", detail).of_request()
        }
        PaymentError::WebhookSignature => Problem::bad_request(
            "payment.signature",
            "The signature is wrong or missing, or its timestamp is more than five minutes away.",
        ),
        PaymentError::WebhookMalformed => Problem::bad_request(
            "request.malformed",
            "The body has not the form that this provider's webhooks have.",
        ),
        PaymentError::WebhookUnanswered => Problem::new(
            StatusCode::GATEWAY_TIMEOUT,
            "payment.unknown",
            "The provider did not say what this webhook is about; send it again.",
        )
        .retry_after(1),
        PaymentError::TokenUnknown { method } => {
            let detail = message!("is not a token of `{method}`", method);
            Problem::field("/payment/token", "payment.token_unknown", detail)
        }
        PaymentError::RequiresAction { url } => Problem::new(
            StatusCode::PAYMENT_REQUIRED,
            "payment.requires_action",
            "Send the guest to `redirect_url`. When they are back, send this again with the same \
             Idempotency-Key.",
        )
        .with("redirect_url", url),
        PaymentError::Unavailable => Problem::new(
            StatusCode::SERVICE_UNAVAILABLE,
            "payment.unavailable",
            "Cards cannot be accepted at the moment. Your card is not the reason, and nothing was \
             charged. Pay in another way, or try again later.",
        )
        .retry_after(PAYMENT_UNAVAILABLE_RETRY_AFTER_S),
        PaymentError::Unknown => Problem::new(
            StatusCode::GATEWAY_TIMEOUT,
            "payment.unknown",
            "It is not known yet whether the payment succeeded. Send this again with the same \
             Idempotency-Key to get the outcome; otherwise the hold expires.",
        )
        .retry_after(PAYMENT_RETRY_AFTER_S),
    }
}

fn of_unavailable(error: Unavailable) -> Problem {
    let (code, detail, retry_after_s) = match error {
        Unavailable::Busy { retry_after_s } => (
            "engine.busy",
            "Too many requests are in flight, from you or from everyone; nothing was changed.",
            retry_after_s,
        ),
        Unavailable::NoLeader => {
            ("engine.no_leader", "No node can accept changes right now; nothing was changed.", 1)
        }
        Unavailable::NotConfirmed => {
            ("engine.no_leader", "This node cannot reach the leader; nothing was changed.", 1)
        }
        Unavailable::Stopping => {
            ("engine.stopping", "This node is stopping; nothing was changed.", 2)
        }
        Unavailable::Upgrading => (
            "engine.upgrading",
            "This is possible once all nodes are upgraded; nothing was changed.",
            2,
        ),
        Unavailable::DiskFull => {
            ("engine.disk_full", "The disks are full; nothing was changed.", 5)
        }
        Unavailable::OutcomeUnknown { keyed: true } => (
            "engine.outcome_unknown",
            "This may or may not have taken effect. Send it again with the same Idempotency-Key \
             to get its outcome.",
            1,
        ),
        Unavailable::OutcomeUnknown { keyed: false } => (
            "engine.outcome_unknown",
            "This may or may not have taken effect. Read the current state before you retry.",
            1,
        ),
    };
    Problem::unavailable(code, detail, retry_after_s)
}

fn of_refused(refused: &Refused) -> Problem {
    let refusal = &refused.refusal;
    let status = codes::status(refusal.code);
    let blockers = refused.blockers.iter().map(Blocker::from).collect();
    let problem = Problem::new(status, refusal.code.name(), detail(refusal.code));
    let mut problem = problem.with_blockers(blockers).decided(refused.decided);
    if let Some(price) = &refused.price {
        problem = with_price(problem, price);
    }
    if let Some(booking) = refusal.booking {
        problem = problem.with("booking_id", booking.to_string());
    }
    if !refusal.bookings.is_empty() {
        let bookings: Vec<_> = refusal.bookings.iter().map(ToString::to_string).collect();
        problem = problem.with("booking_ids", bookings);
    }
    if let Some(hold) = refusal.hold {
        problem = problem.with("hold_id", hold.to_string());
    }
    if let Some(cap) = refusal.cap {
        problem = problem.with("cap", cap.name());
    }
    if let Some(limit) = refused.limit {
        problem = problem.with("limit", limit);
    }
    if let Some(link) = link(refused) {
        problem = problem.with("link", link);
    }
    if let Some(nearest) = &refused.nearest {
        problem = problem.with_nearest(nearest);
    }
    if refusal.cap == Some(Cap::NetworkShare) {
        problem.set_detail(message!(
            "Without a verified e-mail address, the guests of one network can reserve only a part \
             of a hotel at a time. Request fewer rooms, or make a new booking once it is verified."
        ));
        return problem;
    }
    if refusal.cap == Some(Cap::AgentRoomNights) {
        problem.set_detail(message!(
            "This would be more room-nights than one agent may hold in one hotel; hold fewer, or \
             release some."
        ));
        return if refused.exceeds_alone { problem } else { problem.retry_after(30) };
    }
    if refused.exceeds_alone {
        problem.set_detail(message!(
            "This is more than one guest may hold at a time; request fewer rooms, or contact the \
             hotel."
        ));
        return problem;
    }
    match (status, refusal.code) {
        (_, Code::HoldConfirming) => problem.retry_after(PAYMENT_RETRY_AFTER_S),
        (StatusCode::SERVICE_UNAVAILABLE, _) => problem.retry_after(5),
        // There is room again once the oldest entries expire, which takes up to a day.
        (StatusCode::TOO_MANY_REQUESTS, _)
            if matches!(refusal.cap, Some(Cap::HoldsKept | Cap::KeysKept)) =>
        {
            problem.retry_after(SHARE_RETRY_AFTER_S)
        }
        (StatusCode::TOO_MANY_REQUESTS, _) => problem.retry_after(30),
        _ => problem,
    }
}

/// The path of what has the reference: the booking if there is one. A hold may be gone, or exist
/// only as a waitlist entry.
fn link(refused: &Refused) -> Option<String> {
    let refusal = &refused.refusal;
    if refusal.code != Code::ReferenceDuplicate {
        return None;
    }
    match (refusal.booking, refusal.hold) {
        (Some(booking), _) => Some(format!("/v1/bookings/{booking}")),
        (None, Some(hold)) if refused.hold_is_kept => Some(format!("/v1/holds/{hold}")),
        _ => None,
    }
}

fn with_price(problem: Problem, price: &Price) -> Problem {
    let total = Money::new(price.total, price.currency);
    let problem = problem.with("total", &total);
    match &price.quote {
        Some(quote) => {
            let priced = Priced {
                check_in: quote.check_in,
                lines: &quote.lines,
                currency: quote.currency,
                tax_version: quote.tax_version,
            };
            problem.with("quote", QuoteView::of(priced, &quote.zone, &quote.products))
        }
        None => problem.with("quote", serde_json::json!({ "total": total })),
    }
}

impl From<&refused::Blocker> for Blocker {
    fn from(blocker: &refused::Blocker) -> Self {
        let message = reason(blocker.reason, blocker.night);
        Self {
            code: blocker.reason.name().to_owned(),
            night: Some(blocker.night.to_string()),
            layer: match blocker.layer {
                Layer::Hotel => "hotel".to_owned(),
                Layer::RoomType(Some(id)) => format!("room_type:{id}"),
                Layer::RoomType(None) => "room_type".to_owned(),
                Layer::RatePlan(Some(id)) => format!("rate_plan:{id}"),
                Layer::RatePlan(None) => "rate_plan".to_owned(),
                Layer::Promo => "promo".to_owned(),
            },
            detail: message.to_string(),
            message,
        }
    }
}

impl From<&NearestStay> for NearestView {
    fn from(one: &NearestStay) -> Self {
        Self {
            check_in: one.stay.check_in.to_string(),
            check_out: one.stay.check_out.to_string(),
            nights: one.stay.nights(),
            room_type_id: one.room_type.map(|id| id.to_string()),
            rate_plan_id: one.rate_plan.map(|id| id.to_string()),
            total: Money::new(one.total, one.currency),
            distance_nights: one.distance,
        }
    }
}

fn reason(reason: Reason, night: Night) -> Message {
    match reason {
        Reason::HotelNotLive => message!("The hotel is not on sale."),
        Reason::Closed => message!("Closed."),
        Reason::NoPrice => message!("There is no price for this night."),
        Reason::ClosedToArrival => message!("A stay cannot start on this day."),
        Reason::ClosedToDeparture => message!("A stay cannot end on this day."),
        Reason::MinStayArrival(nights) => {
            let nights = counted::nights(nights);
            message!("A stay that starts on this day needs at least {@nights}.", nights)
        }
        Reason::MaxStayArrival(nights) => {
            let nights = counted::nights(nights);
            message!("A stay that starts on this day may have at most {@nights}.", nights)
        }
        Reason::MinStayThrough(nights) => {
            message!(
                "A stay with this night needs at least {@nights}.",
                nights = counted::nights(nights)
            )
        }
        Reason::MaxStayThrough(nights) => {
            message!(
                "A stay with this night may have at most {@nights}.",
                nights = counted::nights(nights)
            )
        }
        Reason::Insufficient { free, wanted, held: 0 } => {
            message!(
                "{@free} available, {@wanted} requested.",
                free = rooms_are(free),
                wanted = are(wanted)
            )
        }
        Reason::Insufficient { free, wanted, held } => {
            let free = rooms_are(free);
            let wanted = are(wanted);
            message!(
                "{@free} available, {@wanted} requested; {@held} on hold for now.",
                free,
                wanted,
                held = are(held)
            )
        }
        Reason::TooManyGuests => message!("The room does not accept this many guests."),
        Reason::MinAdvance(days) => {
            let days = counted::days(days);
            message!("An arrival on this day must be booked at least {@days} ahead.", days)
        }
        Reason::MaxAdvance(days) => {
            let days = counted::days(days);
            message!("An arrival on this day can be booked at most {@days} ahead.", days)
        }
        Reason::CutOff(cut_off) => {
            let day = night.minus(cut_off.days);
            let minute = cut_off.minute;
            message!(
                "Sales of this night ended on {day} at {hour}:{minute}.",
                day,
                hour = format!("{:02}", minute / 60),
                minute = format!("{:02}", minute % 60)
            )
        }
        Reason::OverShare { held, wanted, share } => {
            message!(
                "One guest may hold {share} here; you hold {held} and requested {wanted} more.",
                share,
                held,
                wanted
            )
        }
        Reason::BlockInsufficient { left, wanted } => {
            message!(
                "{@left} left in the block, {@wanted} requested.",
                left = rooms_are(left),
                wanted = are(wanted)
            )
        }
        Reason::Priced => message!("This night has a price."),
        Reason::PlanAmounts => message!("The rate plan has amounts in the current currency."),
        Reason::PromoUnknown => message!("There is no such promotion code."),
        Reason::PromoHotel => message!("The code is not valid for this hotel."),
        Reason::PromoCurrency => message!("The code is not valid for prices in this currency."),
        Reason::PromoBookingWindow => message!("The code is not valid today."),
        Reason::PromoStayWindow => message!("The code is not valid for this night."),
        Reason::PromoMinNights(nights) => {
            message!(
                "The code needs a stay of at least {@nights}.",
                nights = counted::nights(nights)
            )
        }
        Reason::PromoUses => message!("The code has reached its maximum number of uses."),
        Reason::PromoMoney => message!("The rest of the code's budget does not cover this stay."),
    }
}

fn detail(code: Code) -> &'static str {
    match code {
        Code::NotConfigured => "This node is not set up yet.",
        Code::Invariant => "Internal error.",
        Code::NotFound => "There is no such thing here.",
        Code::Malformed => "The request exceeds what can be stored.",
        Code::CapacityReached => "This deployment has reached its limit for these.",
        Code::VersionMismatch => "This has changed since you read it; read it again.",
        Code::StateConflict => {
            "The id of the new object is already in use; use a new Idempotency-Key."
        }
        Code::KeyReused => "This Idempotency-Key was used for another request; use a new key.",
        Code::KeysFull => "No more idempotency keys can be stored right now; try again later.",
        Code::ReferenceDuplicate => "You have already used this client_reference.",
        Code::StayTooShort => {
            "A stay needs at least one night: check_out must be after check_in, also for a room with dates of its own."
        }
        Code::StayTooLong => "The stay is longer than the hotel allows.",
        Code::StayInPast => "Check-in is before today at the hotel.",
        Code::StayBeyondHorizon => "The stay includes nights that cannot be sold yet.",
        Code::StayRestricted => "The stay violates the hotel's restrictions; see `blockers`.",
        Code::StayClosed => "Closed for these dates; see `blockers`.",
        Code::RateMissing => "Some nights have no price; see `blockers`.",
        Code::OccupancyTooMany => "The rooms do not accept this many guests.",
        Code::InventoryInsufficient => "Some nights do not have enough rooms; see `blockers`.",
        Code::InventoryTooLarge => "A night can have at most 4,095 rooms.",
        Code::PriceChanged => "The price differs from the one you expected; see `total`.",
        Code::PriceOutOfRange => "The price is out of range.",
        Code::QuotaExceeded => {
            "Too many rooms are held or unpaid for you or your network; release some, or wait."
        }
        Code::HoldExpired => "The hold has expired.",
        Code::HoldReleased => "The hold was released.",
        Code::HoldAlreadyConfirmed => "The hold is already a booking; see `booking_id`.",
        Code::HoldConfirming => "Another request is confirming this hold.",
        Code::HoldNotConfirming => "No payment is in progress for this hold.",
        Code::HoldExtensionLimit => "The hold cannot be extended again.",
        Code::PaymentDeclined => "The payment was declined; the hold remains valid.",
        Code::InUse => "Bookings, holds or blocks still depend on this.",
        Code::DatesFixed => "These dates can be moved only while cancelling is free.",
        Code::BookingTooLarge => "The booking would have too many different rooms.",
        Code::BookingState => "The booking's state does not allow this.",
        Code::WaitlistNotNeeded => "Rooms are available: hold them instead of waiting.",
        Code::WaitlistLimit => "The waitlist is full, or you have too many waitlist entries.",
        Code::WaitlistState => "The offer has become a booking; cancel the booking instead.",
        Code::HoldWaitlistWaiting => {
            "Other guests are waiting for these rooms; the hold cannot be extended."
        }
        Code::BlockState => "The block is tentative or released; this needs a definite block.",
        Code::RatePlanParent => "This hotel has no such rate plan to derive prices from.",
        Code::RatePlanCycle => "A rate plan cannot derive its prices from itself, at any depth.",
        Code::RatePlanTooDeep => "Prices can be derived through at most three levels.",
        Code::PromoUnknown => "The hotel has no such promotion code.",
        Code::PromoNotValid => "The promotion code is not valid for this stay; see `blockers`.",
        Code::PromoExhausted => "The promotion code is used up; see `blockers`.",
        Code::HotelCurrencyLocked => {
            "The hotel's currency cannot change while prices, holds or bookings exist; see \
             `blockers`, `hold_id` and `booking_ids`. Remove the rate plans with prices, or add \
             another hotel."
        }
        Code::HotelZoneLocked => {
            "The hotel's time zone cannot change while prices, holds or bookings exist; see \
             `blockers`, `hold_id` and `booking_ids`. Remove the rate plans with prices, or add \
             another hotel."
        }
        Code::ReferenceLimit => {
            "You have reached the limit of stored references; use the hold's id."
        }
        Code::KeysShare => {
            "You have reached the limit of stored idempotency keys; wait until the oldest expire."
        }
        Code::ShareReached => "A limit for this kind of object was reached; see `cap` and `limit`.",
        Code::PromoTaken => "You already have a promotion with this code.",
    }
}
