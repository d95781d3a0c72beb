//! Checks promotions: `reserved` is the sum of live holds, `committed` that of bookings that were
//! not cancelled, and nobody gets more than the caps allow.
//!
//! Owns accounts of who has what, archived bookings included. A cap that was lowered below the
//! current use is no finding: only later uses are checked against it.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use super::archive::Archive;
use super::books::Owner;
use super::finding::{Findings, Subject};
use crate::booking::{self, Booking};
use crate::civil::Night;
use crate::event::Event;
use crate::hold::{Hold, Terms};
use crate::ids::PromoId;
use crate::money::Amount;
use crate::promo::{Promo, Tally};
use crate::state::{Shared, Writer};

/// The promotion as one hold or booking has it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Claim {
    promo: PromoId,
    off: Amount,
    committed: bool,
    check_out: Night,
}

/// All claims and their sums.
#[derive(Debug, Default)]
pub(super) struct Promos {
    claims: BTreeMap<Owner, Claim>,
    /// Reserved, committed.
    sums: BTreeMap<PromoId, [Tally; 2]>,
    /// Committed by bookings that have left memory.
    archived: BTreeMap<PromoId, Tally>,
}

/// What an entry's events say about promotions.
#[derive(Debug, Default)]
pub(super) struct Touched {
    /// Given to a hold.
    pub given: BTreeSet<PromoId>,
    /// Changed by the partner, so that more may be in use than the caps allow.
    pub changed: BTreeSet<PromoId>,
}

impl Promos {
    /// Call it after every entry, checked or not.
    pub fn note(&mut self, events: &[Event]) {
        for event in events {
            if let Event::BookingArchived(booking) = event
                && let Some(claim) = claim_of_booking(booking)
            {
                self.keep(claim.promo, Tally::one(claim.off));
            }
        }
    }

    fn keep(&mut self, promo: PromoId, more: Tally) {
        let sum = self.archived.entry(promo).or_default();
        *sum = sum.plus(more).unwrap_or_default();
    }

    /// Counts everything from the tables alone.
    fn recount(shared: &Shared) -> Self {
        let mut promos = Self::default();
        for (id, hold) in shared.holds.iter().map(|(id, record)| (id, record.unpack())) {
            promos.put(Owner::Hold(id), claim_of_hold(&hold));
        }
        for (id, booking) in shared.bookings.iter() {
            promos.put(Owner::Booking(id), claim_of_booking(&booking));
        }
        promos
    }

    /// Reads what these owners have again, and checks the promotions that they had or have.
    pub fn after<'a>(
        &mut self,
        owners: impl Iterator<Item = &'a Owner>,
        touched: &Touched,
        writer: &Writer,
        findings: &mut Findings,
    ) {
        let mut looked_at: BTreeSet<_> = touched.changed.clone();
        for &owner in owners {
            let shared = &writer.shared;
            let claim = match owner {
                Owner::Hold(id) => shared.hold(id).and_then(|hold| claim_of_hold(&hold)),
                Owner::Booking(id) => {
                    shared.bookings.get(&id).and_then(|booking| claim_of_booking(&booking))
                }
                Owner::Block(_) => continue,
            };
            looked_at.extend(claim.map(|claim| claim.promo));
            looked_at.extend(self.put(owner, claim));
        }
        for id in looked_at {
            self.check(id, writer, findings);
        }
        for id in touched.given.difference(&touched.changed) {
            check_caps(*id, writer, findings);
        }
    }

    /// Counts everything again from the tables, and checks it.
    pub fn renew(&mut self, is_first: bool, archive: &Archive, writer: &Writer, to: &mut Findings) {
        let recounted = Self::recount(&writer.shared);
        if !is_first {
            let owners: BTreeSet<_> =
                self.claims.keys().chain(recounted.claims.keys()).copied().collect();
            for owner in owners {
                let (known, now) = (self.claims.get(&owner), recounted.claims.get(&owner));
                if known != now {
                    to.add(Subject::new("promos", owner), Shown(known), Shown(now));
                }
            }
        }
        (self.claims, self.sums) = (recounted.claims, recounted.sums);
        self.archived.retain(|id, _| writer.shared.promos.contains(id));
        if is_first && archive.has_some_before() {
            self.believe(&writer.shared);
        }
        let ids: BTreeSet<_> = writer
            .shared
            .promos
            .iter()
            .map(|(id, _)| id)
            .chain(self.sums.keys().copied())
            .collect();
        for id in ids {
            self.check(id, writer, to);
        }
        check_codes(writer, to);
    }

    /// Uses by bookings that were archived before the first check cannot be counted. They are what
    /// remains of the state's counters.
    fn believe(&mut self, shared: &Shared) {
        for (id, promo) in shared.promos.iter() {
            let [_, committed] = self.sums.get(&id).copied().unwrap_or_default();
            let known = self.archived.get(&id).copied().unwrap_or_default();
            let rest = promo.committed.minus(committed).and_then(|rest| rest.minus(known));
            self.keep(id, rest.unwrap_or_default());
        }
    }

    /// Replaces an owner's claim in the sums. Returns the promotion of the earlier claim.
    fn put(&mut self, owner: Owner, claim: Option<Claim>) -> Option<PromoId> {
        let before = match claim {
            Some(claim) => self.claims.insert(owner, claim),
            None => self.claims.remove(&owner),
        };
        for (claim, add) in [(before, false), (claim, true)] {
            let Some(claim) = claim else { continue };
            let sums = self.sums.entry(claim.promo).or_default();
            let [reserved, committed] = sums;
            let sum = if claim.committed { committed } else { reserved };
            let one = Tally::one(claim.off);
            *sum = if add { sum.plus(one) } else { sum.minus(one) }.unwrap_or_default();
            if *sums == [Tally::default(); 2] {
                self.sums.remove(&claim.promo);
            }
        }
        before.map(|claim| claim.promo)
    }

    fn check(&self, id: PromoId, writer: &Writer, findings: &mut Findings) {
        let [reserved, committed] = self.sums.get(&id).copied().unwrap_or_default();
        let archived = self.archived.get(&id).copied().unwrap_or_default();
        let committed = committed.plus(archived).unwrap_or_default();
        let Some(promo) = writer.shared.promos.get(&id) else {
            let first = writer.shared.window().map_or(Night(0), |window| window.0);
            // A promotion that is over is forgotten once all stays that had it lie before the
            // calendar.
            let counts = |claim: &Claim| claim.promo == id && claim.check_out > first;
            if self.claims.values().any(counts) {
                findings.add(Subject::new("promos", id), "a promotion", "none");
            }
            return;
        };
        for (name, expected, found) in [
            ("reserved uses", i128::from(reserved.uses), i128::from(promo.reserved.uses)),
            ("reserved money", reserved.money.0.into(), promo.reserved.money.0.into()),
            ("committed uses", committed.uses.into(), promo.committed.uses.into()),
            ("committed money", committed.money.0.into(), promo.committed.money.0.into()),
        ] {
            findings.expect(Subject::new("promos", format!("{id} {name}")), expected, found);
        }
    }
}

/// Checks that the uses are within the caps.
fn check_caps(id: PromoId, writer: &Writer, findings: &mut Findings) {
    let Some(Promo { draft, reserved, committed, .. }) = writer.shared.promos.get(&id) else {
        return;
    };
    let uses = u128::from(reserved.uses) + u128::from(committed.uses);
    if let Some(most) = draft.uses_max.filter(|&most| uses > most.into()) {
        findings.add(Subject::new("promos", format!("{id} uses")), format!("at most {most}"), uses);
    }
    let money = i128::from(reserved.money.0) + i128::from(committed.money.0);
    if let Some(most) = draft.money_max.filter(|&most| money > most.0.into()) {
        findings.add(
            Subject::new("promos", format!("{id} money")),
            format!("at most {most}"),
            money,
        );
    }
}

/// Every promotion is listed under its code, or among the removed ones, and nothing else is listed.
fn check_codes(writer: &Writer, findings: &mut Findings) {
    let shared = &writer.shared;
    let mut listed: BTreeMap<PromoId, String> = BTreeMap::new();
    for codes in &shared.promo_codes {
        listed.extend(codes.named.iter().map(|(code, id)| (*id, code.to_string())));
        listed.extend(codes.removed.iter().map(|id| (*id, String::new())));
    }
    for (id, promo) in shared.promos.iter() {
        let should = if promo.removed { String::new() } else { promo.code.to_string() };
        match listed.remove(&id) {
            Some(code) if code == should => {}
            found => {
                let found = found.unwrap_or_else(|| "nowhere".to_owned());
                findings.add(Subject::new("promos", format!("{id} in a list")), should, found);
            }
        }
    }
    for (id, _) in listed {
        findings.add(Subject::new("promos", format!("{id} in a list")), "nothing", "an entry");
    }
}

/// A claim as text.
struct Shown<'a>(Option<&'a Claim>);

impl fmt::Display for Shown<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.0 {
            None => f.write_str("no promotion"),
            Some(Claim { promo, off, committed, check_out }) => {
                let kind = if *committed { "committed" } else { "reserved" };
                write!(f, "{off} {kind} of {promo} until {check_out}")
            }
        }
    }
}

fn claim(terms: &Terms, committed: bool) -> Option<Claim> {
    let taken = terms.promo()?;
    Some(Claim { promo: taken.promo, off: taken.off, committed, check_out: terms.check_out })
}

fn claim_of_hold(hold: &Hold) -> Option<Claim> {
    hold.is_live().then(|| claim(&hold.terms, false))?
}

/// A booking keeps its use unless it is cancelled, even if its guest did not come.
fn claim_of_booking(booking: &Booking) -> Option<Claim> {
    let cancelled = matches!(booking.status, booking::Status::Cancelled(_));
    (!cancelled).then(|| claim(&booking.terms, true))?
}
