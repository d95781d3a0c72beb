//! Checks client references: each leads to the live hold, the booking or the waiting entry that has
//! it, and to nothing else. The reference of a hold that ended without a booking stays with that
//! hold.

use std::collections::BTreeMap;

use super::archive::Archive;
use super::finding::{Findings, Subject};
use crate::civil::Night;
use crate::command::Principal;
use crate::ids::{BookingId, HoldId};
use crate::state::Writer;
use crate::waitlist::Status;

type Target = (HoldId, Option<BookingId>);

/// References and what they lead to, with the check-out of a booking.
type Expected = BTreeMap<(Principal, String), (Target, Option<Night>)>;

pub(super) fn check_all(archive: &Archive, writer: &Writer, findings: &mut Findings) {
    let mut known: BTreeMap<_, _> = writer.references().collect();
    for ((principal, name), (target, check_out)) in expected(archive, writer, &known) {
        match known.remove(&(principal, name.clone())) {
            Some(found) if found == target => {}
            Some(found) => {
                let about = Subject::new("references", format!("{principal:?} {name:?}"));
                findings.add(about, shown(target), shown(found));
            }
            // A reference is forgotten long after check-out, also that of a cancelled booking.
            None if check_out.is_some_and(|it| writer.is_past_reference(it)) => {}
            None => {
                let about = Subject::new("references", format!("{principal:?} {name:?}"));
                findings.add(about, shown(target), "nothing");
            }
        }
    }
    for ((principal, name), target) in known {
        if writer.is_of_ended_hold(&(principal, name.clone())) {
            continue;
        }
        let about = Subject::new("references", format!("{principal:?} {name:?}"));
        findings.add(about, "nothing", shown(target));
    }
}

/// The references of all bookings (in memory or archived), live holds and waiting entries.
fn expected(
    archive: &Archive,
    writer: &Writer,
    known: &BTreeMap<(Principal, String), Target>,
) -> Expected {
    let shared = &writer.shared;
    let of_archived = |(name, known): (&(Principal, String), &(HoldId, BookingId, Night))| {
        (name.clone(), ((known.0, Some(known.1)), Some(known.2)))
    };
    let mut expected: Expected = archive.named.iter().map(of_archived).collect();
    let mut named: Vec<_> = shared
        .bookings
        .iter()
        .map(|(_, booking)| booking)
        .filter(|booking| booking.terms.client_reference().is_some())
        .map(|booking| (booking.created_ms, booking.id, booking.terms.clone()))
        .collect();
    // The newest booking has the reference: that of an earlier one was forgotten.
    named.sort_unstable_by_key(|booking| (booking.0, booking.1));
    for (_, booking, terms) in named {
        if let Some(name) = terms.client_reference() {
            let target = ((terms.id, Some(booking)), Some(terms.check_out));
            expected.insert((terms.principal, name.to_owned()), target);
        }
    }
    for (_, hold) in shared.holds.iter().filter(|(_, hold)| hold.is_live()) {
        if let Some(name) = hold.terms.client_reference() {
            let target = ((hold.terms.id, None), None);
            expected.insert((hold.terms.principal, name.to_owned()), target);
        }
    }
    for (_, entry) in shared.waitlist.iter().filter(|(_, entry)| entry.status == Status::Waiting) {
        if let Some(name) = &entry.wish.client_reference {
            let name = (entry.wish.principal, name.clone());
            let target = (entry.wish.id, None);
            // A guest who began to wait in a legacy entry did not take the reference.
            if known.get(&name) == Some(&target) {
                expected.insert(name, (target, None));
            }
        }
    }
    expected
}

fn shown((hold, booking): Target) -> String {
    booking.map_or_else(|| hold.to_string(), |booking| format!("{hold}, {booking}"))
}
