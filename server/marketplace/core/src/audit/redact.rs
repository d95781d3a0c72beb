//! Removes personal data from a change before it is stored.
//!
//! That is a guest's sealed data, and the free texts in which people write names: a stay's client
//! reference, a block's name, and a partner's name. **Invariant**: a second pass changes nothing.

use holdfast_snapshot::feed::What;
use holdfast_snapshot::feed::record::{Booking, Changed, Opaque, Sealed};

/// Returns `false` if the change has stayed as it was.
pub fn redact(what: &mut What) -> bool {
    match what {
        What::HoldCreated(held) => return held.terms.client_reference.take().is_some(),
        What::PartnerAdded(partner) => partner.name.clear(),
        What::BlockAdded(block) | What::BlockChanged(block) | What::BlockReleased(block) => {
            block.after.name.clear();
            block.before.iter_mut().for_each(|before| before.name.clear());
        }
        What::BookingConfirmed(booking)
        | What::BookingChanged(booking)
        | What::BookingCancelled(booking)
        | What::BookingCheckedIn(booking)
        | What::BookingCheckedOut(booking)
        | What::BookingNoShow(booking) => {
            let Changed { after, before } = &mut **booking;
            let is_rewritten = before.as_ref().is_some_and(|before| before.guest != after.guest);
            before.iter_mut().for_each(|before| anonymise(before, false));
            anonymise(after, is_rewritten);
        }
        _ => return false,
    }
    true
}

/// A guest's data that was rewritten leaves one zero byte, so that the versions still differ.
fn anonymise(booking: &mut Booking, is_rewritten: bool) {
    booking.terms.client_reference = None;
    booking.guest = Sealed { guest: 0, key: 0, bytes: Opaque(vec![0; is_rewritten.into()]) };
}
