//! A guest's claim to have paid a PromptPay code, and the hotel's rejection of it (ADR 0087).
//!
//! **Invariant:** a code's rooms are kept for a claim at most once, and a claim stays listed until
//! money is recorded or the hotel rejects it.

use holdfast_api_types::error::{Error, Thing};
use holdfast_api_types::instant;
use holdfast_api_types::payment::claim::{ClaimView, SlipView};
use holdfast_api_types::problem::Problem;
use holdfast_engine::booking::{Booking, Sealed};
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::codec::{Decode, Encode};
use holdfast_engine::command::{Along, AwaitTransfer, Pay};
use holdfast_engine::ids::BookingId;
use holdfast_engine::limits::CLAIM_WINDOW_S_MAX;
use holdfast_engine::zone::Zone;
use holdfast_engine::{Feature, Idempotency, Principal};

use super::by_hand::{Open, note};
use super::limits::{REJECTION_MS_KEPT, SLIP_MS_KEPT, SLIPS_MAX};
use super::transfer::Transfer;
use crate::app::{App, Done, OnBehalfOf};
use crate::bookings::purchase::is_for_now;
use crate::idempotency::Begun;
use crate::registry::{Row, Table, Transaction, ids_of};

/// The actions in the feed: a code waits for its money, its guest claims, and the hotel rejects.
pub const AWAITED: &str = "awaited";
pub const CLAIMED: &str = "claimed";
pub const REJECTED: &str = "rejected";

#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct Claim {
    pub at_ms: LogTimeMs,
    /// When the rooms stop waiting.
    pub until_ms: LogTimeMs,
    pub is_rejected: bool,
    /// How often the hotel has been reminded.
    pub reminders: u8,
}

/// A WebP under the guest's key, so that an erasure destroys it.
#[derive(Encode, Decode)]
pub(super) struct Slip {
    image: Sealed,
    until_ms: LogTimeMs,
}

impl Row for Slip {
    type Id = BookingId;
    const TABLE: Table = Table::Slips;

    fn expires_ms(&self) -> Option<LogTimeMs> {
        Some(self.until_ms)
    }
}

/// Stored by each of [`claimants`], until this time.
#[derive(Encode, Decode)]
struct RejectedClaimant(LogTimeMs);

impl Row for RejectedClaimant {
    type Id = u128;
    const TABLE: Table = Table::RejectedClaimants;

    fn expires_ms(&self) -> Option<LogTimeMs> {
        Some(self.0)
    }
}

/// The guest's address, and the account or visitor. An agent or a hotel books for many guests.
fn claimants(booking: &Booking) -> impl Iterator<Item = u128> {
    let booker = if let Principal::Guest(id) = booking.principal { Some(id) } else { None };
    booker.into_iter().chain([booking.guest.guest])
}

/// The booking's own id is the context of its guest's data.
const fn slip_context(id: BookingId) -> u128 {
    !id.0
}

impl Transfer {
    /// The claim that waits for the hotel's answer.
    pub fn open_claim(&self) -> Option<Claim> {
        self.claim.filter(|claim| !claim.is_rejected && self.payments.is_empty())
    }

    fn takes_claim(&self) -> bool {
        self.payments.is_empty() && self.claim.is_none_or(|claim| !claim.is_rejected)
    }
}

impl App {
    pub(crate) fn claim_view(&self, transfer: &Transfer, zone: &Zone) -> Option<ClaimView> {
        let claim = transfer.claim.filter(|_| transfer.payments.is_empty())?;
        Some(ClaimView {
            claimed_at: instant::local(claim.at_ms, zone),
            rejected: claim.is_rejected,
            has_slip: self.has_row::<Slip>(transfer.booking.id),
        })
    }

    fn slip(&self, id: BookingId) -> Result<Option<SlipView>, Error> {
        let slip = self.row::<Slip>(id)?;
        let webp = slip.and_then(|it| self.open_beside(id, &it.image, slip_context(id)));
        Ok(webp.map(|webp| SlipView::of_webp(&webp)))
    }

    /// Those of the codes for these bookings.
    pub fn slips(&self, is_wanted: impl Fn(&Booking) -> bool) -> impl Iterator<Item = SlipView> {
        let all = ids_of::<Slip>(self.reader(), None);
        let wanted = all
            .filter(move |id| matches!(self.transfer(*id), Ok(Some(it)) if is_wanted(&it.booking)));
        wanted.filter_map(|id| self.slip(id).ok()?)
    }

    fn put_slip(&self, transaction: &mut Transaction<'_>, booking: &Booking, webp: &[u8]) {
        // An erased guest has no key.
        let Some(image) = self.seal_beside(booking, slip_context(booking.id), webp) else { return };
        if transaction.check_room::<Slip>(SLIPS_MAX).is_err()
            && let Some(oldest) = ids_of::<Slip>(self.reader(), None).find(|id| *id != booking.id)
        {
            transaction.remove::<Slip>(oldest);
        }
        transaction.put(booking.id, &Slip { image, until_ms: self.now_ms() + SLIP_MS_KEPT });
    }
}

impl OnBehalfOf<'_> {
    /// Whether a claim can be made or given a slip now.
    pub fn may_claim(self, id: BookingId) -> bool {
        self.app.reader().has(Feature::PaymentClaims)
            && self.visible_transfer(id).is_ok_and(|(transfer, _)| transfer.takes_claim())
    }

    /// Tells the hotel that the code is paid. A second claim only replaces the slip. `slip` gives a
    /// WebP, and is awaited only if the claim can be made.
    pub async fn claim_transfer(
        self,
        id: BookingId,
        slip: impl Future<Output = Result<Option<Vec<u8>>, Error>>,
        key: Idempotency,
    ) -> Result<Done<()>, Error> {
        let _in_flight = match self.begin(key)? {
            Begun::Stored(applied) => return Ok(applied.with(())),
            Begun::First(claim) => claim,
        };
        self.app.require(Feature::PaymentClaims)?;
        if !self.transfer_of_booking(id).await?.0.takes_claim() {
            return Err(self.app.booking_conflict());
        }
        let webp = slip.await?;
        let webp = webp.as_deref();
        // Without the key, under which a refusal of the longer wait would be stored as the answer.
        let record =
            |may_wait| self.app.transact(move |it| self.record_claim(it, id, webp, may_wait));
        match record(true).await {
            // The hold has ended meanwhile.
            Err(error)
                if !is_for_now(&error)
                    && error.refused().is_some_and(|it| it.decided.is_some()) =>
            {
                record(false).await?
            }
            recorded => recorded?,
        };
        let ((), applied) = self.app.attempt(Some(key), |_| Ok::<_, Error>(())).await?;
        Ok(applied.with(()))
    }

    fn record_claim(
        self,
        transaction: &mut Transaction<'_>,
        id: BookingId,
        webp: Option<&[u8]>,
        may_wait: bool,
    ) -> Result<(), Error> {
        let app = self.app;
        transaction.by_caller(self.principal)?;
        let row = Transfer::id(&id.reference());
        let transfer = transaction.get(row)?.filter(Transfer::takes_claim);
        let mut transfer = transfer.ok_or_else(|| app.booking_conflict())?;
        let booking = &transfer.booking;
        if let Some(webp) = webp {
            app.put_slip(transaction, booking, webp);
        }
        if transfer.claim.is_some() {
            return Ok(());
        }
        if webp.is_none() && !self.has_verified_address()? {
            let detail = "is required unless you are signed in with a verified e-mail address";
            return Err(Problem::field("/slip", "field.required", detail).into());
        }
        let now = app.now_ms();
        let mut until_ms = transfer.expires_ms;
        let is_distrusted = claimants(booking).any(|it| app.has_row::<RejectedClaimant>(it));
        if may_wait && !is_distrusted && app.awaits(&transfer) {
            until_ms = now + u64::from(CLAIM_WINDOW_S_MAX) * 1_000;
            let wait = AwaitTransfer {
                hold: booking.terms.id,
                intent: id.0,
                window_s: CLAIM_WINDOW_S_MAX,
                guest: booking.guest.guest,
                guest_key: None,
                is_claimed: true,
            };
            transaction.along(Along::Pay(Pay::Await(wait).into()));
        }
        Open::change(transaction, booking, |open| {
            open.awaited = Some((booking.payment.amount, until_ms));
            open.is_claimed = true;
        })?;
        transaction.note(note(app, booking, CLAIMED, booking.payment.amount)?);
        transfer.claim = Some(Claim { at_ms: now, until_ms, is_rejected: false, reminders: 0 });
        transaction.put(row, &transfer);
        Ok(())
    }

    /// The hotel or an admin has not got the money that the guest claims to have sent.
    pub async fn reject_claim(self, id: BookingId, key: Idempotency) -> Result<Done<()>, Error> {
        let app = self.app;
        self.managed(id).await?;
        let _in_flight = match self.begin(key)? {
            Begun::Stored(applied) => return Ok(applied.with(())),
            Begun::First(claim) => claim,
        };
        // The rooms first. After a crash in between, the claim is still open, and the hotel is reminded.
        app.catch_up().await?;
        if let Some(transfer) =
            app.transfer(id)?.filter(|it| it.open_claim().is_some() && app.awaits(it))
        {
            self.abandon_transfer(&transfer).await?;
        }
        let row = Transfer::id(&id.reference());
        let applied = app.attempt(Some(key), |transaction| {
            transaction.by_caller(self.principal)?;
            let transfer = transaction
                .get::<Transfer>(row)?
                .filter(|it| it.booking.id == id && !app.awaits(it));
            let mut transfer = transfer.ok_or_else(|| app.booking_conflict())?;
            let claim = transfer.open_claim().ok_or_else(|| app.booking_conflict())?;
            let now = app.now_ms();
            transfer.claim = Some(Claim { is_rejected: true, until_ms: now, ..claim });
            transaction.put(row, &transfer);
            transaction.remove::<Slip>(id);
            let booking = &transfer.booking;
            for claimant in claimants(booking) {
                transaction.put(claimant, &RejectedClaimant(now + REJECTION_MS_KEPT));
            }
            Open::change(transaction, booking, |open| {
                open.awaited = Some((booking.payment.amount, now));
                open.is_claimed = false;
            })?;
            transaction.note(note(app, booking, REJECTED, booking.payment.amount)?);
            transaction.answer(&());
            Ok::<_, Error>(())
        });
        Ok(applied.await?.1.with(()))
    }

    /// For those who can read the booking.
    pub fn slip(self, id: BookingId) -> Result<SlipView, Error> {
        self.visible_transfer(id)?;
        Ok(self.app.slip(id)?.ok_or(Thing::Booking)?)
    }
}
