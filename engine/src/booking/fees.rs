//! Fees for cancellations and no-shows: the sum over the lines, each by its own policy and
//! deadlines.
//!
//! **Invariant**: no fee exceeds what the guest agreed to pay: the total, plus what an earlier
//! change retained.

use super::Booking;
use crate::catalogue::Hotel;
use crate::catalogue::policy::Priced;
use crate::civil::LogTimeMs;
use crate::hold::Line;
use crate::money::Amount;
use crate::zone::Zone;

/// What cancelling `booking` costs at an instant: within `0..=total`, but at least the fee at the
/// time of its last change. `zone` is used for terms without deadlines of their own.
#[must_use]
pub fn cancelling(booking: &Booking, at_ms: LogTimeMs, zone: &Zone) -> Amount {
    if let Some(all) = booking.terms.stored_rooms() {
        return all
            .iter()
            .map(|rooms| rooms.cancelling(at_ms))
            .fold(Amount::ZERO, Amount::saturating_add);
    }
    let fee = sum(booking, |line, priced| {
        line.policy.fee(priced, at_ms, &line.deadlines(booking.terms.check_in, zone))
    });
    fee.max(booking.fee_floor)
}

/// What a no-show costs: the fee for cancelling at the check-in time that the stay was booked with.
#[must_use]
pub fn no_show(booking: &Booking, hotel: &Hotel, zone: &Zone) -> Amount {
    let terms = &booking.terms;
    cancelling(booking, zone.instant(terms.check_in, terms.check_in_minute(hotel)), zone)
}

/// What cancelling `booking` costs in a legacy entry.
pub(crate) fn legacy_cancelling(booking: &Booking, at_ms: LogTimeMs, zone: &Zone) -> Amount {
    let check_in = booking.terms.check_in;
    let fee = sum(booking, |line, priced| line.policy.legacy_fee(priced, at_ms, check_in, zone));
    fee.max(booking.fee_floor)
}

/// What a no-show costs in a legacy entry: the fee for cancelling when it is reported, or the first
/// night for a policy without tiers.
pub(crate) fn legacy_no_show(booking: &Booking, at_ms: LogTimeMs, zone: &Zone) -> Amount {
    let fee = sum(booking, |line, priced| {
        if line.policy.tiers.is_empty() {
            return priced.nightly.first().copied().unwrap_or_default();
        }
        line.policy.legacy_fee(priced, at_ms, booking.terms.check_in, zone)
    });
    fee.max(booking.fee_floor)
}

fn sum(booking: &Booking, fee: impl Fn(&Line, Priced<'_>) -> Amount) -> Amount {
    let terms = &booking.terms;
    let mut sum = Amount::ZERO;
    for line in &terms.lines {
        let (total, nightly) = (line.total(), line.nightly_total());
        sum = sum.saturating_add(fee(line, Priced { total, nightly: &nightly }));
    }
    sum.clamp(Amount::ZERO, terms.total.max(Amount::ZERO))
}
