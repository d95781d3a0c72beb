//! Guests without an account: the token of a visit, and the mailed token of one booking (ADR 0073).
//!
//! Neither is stored, unless it is ended early. **Invariant:** a booking's token works only while the booking has the key, and
//! so the address, that the token was mailed for.

use bincode::{Decode, Encode};
use holdfast_api_types::error::Thing;
use holdfast_api_types::error::account::TokenRefusal;
use holdfast_api_types::language::Language;
use holdfast_api_types::principal::{Credential, Principal, Role};
use holdfast_api_types::visitor::VisitorView;
use holdfast_engine::booking::Booking;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::ids::{BookingId, UserId};
use holdfast_engine::{Feature, codec, visitor};

use crate::accounts::limits::VISIT_MS;
use crate::accounts::mail::{Kind, Mail};
use crate::accounts::secret::{Purpose, Secret};
use crate::accounts::tally::Counted;
use crate::accounts::{AccountError, Identity, Network};
use crate::registry::{Row, Table};
use crate::{Done, Error};

/// Stored by [`visit_id`], until the token has expired.
#[derive(Encode, Decode)]
struct EndedVisit(LogTimeMs);

impl Row for EndedVisit {
    type Id = u128;
    const TABLE: Table = Table::EndedVisits;

    fn expires_ms(&self) -> Option<LogTimeMs> {
        Some(self.0)
    }
}

fn visit_id(caller: &Principal) -> Option<u128> {
    match caller.credential {
        Credential::Visitor => Some(caller.user.0),
        Credential::BookingLink { booking, .. } => Some(booking.0 ^ u128::from(caller.expires_s)),
        _ => None,
    }
}

impl Identity {
    /// Ends the caller's session, visit, or token of a booking.
    pub async fn sign_out_caller(&self, caller: &Principal) -> Result<Done<()>, Error> {
        if let Some(session) = caller.session() {
            return self.end_session(caller, session).await;
        }
        let id = visit_id(caller).ok_or(Thing::Session)?;
        let ended = self.app.transact(|transaction| {
            transaction.put(id, &EndedVisit(self.app.now_ms() + VISIT_MS));
            self.count(transaction, Counted::SignOuts(visitor::quota_holder(caller.user.0)))
        });
        ended.await
    }

    /// Begins a session without an account. Nobody else may be able to guess `random`.
    pub fn begin_visit(&self, from: Network, random: u128) -> Result<VisitorView, Error> {
        self.app.require(Feature::Visitors)?;
        let until_ms = self.app.now_ms() + VISIT_MS;
        let id = visitor::id(from.0, random);
        Ok(VisitorView {
            access_token: Purpose::Visitor.make(self.app.sealer(), id, until_ms.0, 0),
            token_type: "Bearer",
            expires_in_s: VISIT_MS / 1_000,
        })
    }

    /// The principal of a visitor's token, or of a booking's.
    pub fn verify_visitor(&self, token: &str) -> Result<Principal, TokenRefusal> {
        if let Some(secret) = Purpose::Visitor.read(token) {
            return self.guest(&secret, 0, secret.id, Credential::Visitor);
        }
        let secret = Purpose::Booking.read(token).ok_or(TokenRefusal::Invalid)?;
        let id = BookingId(secret.id);
        let awaited =
            || Some(self.app.transfer(id).ok()?.filter(|it| !it.is_booked)?.booking.into());
        let archived = || self.app.node().archived_blocking(id).ok()?;
        let booking = self.app.reader().booking(id).or_else(awaited).or_else(archived);
        let booking = booking.filter(|it| self.app.has_key(it.id, &it.guest));
        let booking = booking.ok_or(TokenRefusal::Revoked)?;
        // The address may be mistyped, and must not open what an account's password protects.
        let (guest, may_change) =
            match self.app.visitor_for(booking.guest.guest, booking.id, booking.principal) {
                Some(guest) => (guest, true),
                None => (visitor::id((secret.id >> 16) as u64, 0), false),
            };
        self.guest(
            &secret,
            booking.guest.key,
            guest,
            Credential::BookingLink { booking: booking.id, may_change },
        )
    }

    fn guest(
        &self,
        secret: &Secret<'_>,
        salt: u128,
        id: u128,
        credential: Credential,
    ) -> Result<Principal, TokenRefusal> {
        if !secret.is_genuine(self.app.sealer(), salt) {
            return Err(TokenRefusal::Revoked);
        }
        if secret.number <= self.app.now_ms().0 {
            return Err(TokenRefusal::Expired);
        }
        let guest = Principal {
            role: Role::Guest,
            user: UserId(id),
            org: None,
            subject: UserId(id).to_string(),
            expires_s: secret.number / 1_000,
            credential,
            assignment: None,
        };
        let has_ended = visit_id(&guest).is_some_and(|id| self.app.has_row::<EndedVisit>(id));
        if has_ended { Err(TokenRefusal::Revoked) } else { Ok(guest) }
    }

    /// Counts a look-up of a booking, and tells whether it is within the limits.
    pub(crate) async fn admit_lookup(
        &self,
        reference: &str,
        email: &str,
        from: Network,
    ) -> Result<bool, Error> {
        let sealer = self.app.sealer();
        let wanted = sealer.digest(&codec::encode(&(reference, sealer.guest_digest(email))));
        let counted = self.app.transact(|transaction| {
            self.count(transaction, Counted::Lookups(from))?;
            self.count(transaction, Counted::LookupMails(wanted))
        });
        match counted.await {
            Err(Error::Account(AccountError::TooOften { .. })) => Ok(false),
            counted => counted.map(|_| true),
        }
    }

    /// Mails the token of a booking to its own address.
    pub(crate) async fn mail_booking_token(&self, booking: &Booking, language: Language) {
        let Some(personal) = self.app.personal_of(booking) else { return };
        let until_ms = self.app.now_ms() + VISIT_MS;
        let token =
            &Purpose::Booking.make(self.app.sealer(), booking.id.0, until_ms.0, booking.guest.key);
        let to = &personal.guest.email;
        // The guest can ask again.
        let _ =
            self.send(&Mail { id: self.mint(), to, language, kind: Kind::Booking, token }).await;
    }
}
