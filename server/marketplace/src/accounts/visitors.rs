//! Guests without an account: the token of a visit, and the mailed token of one booking (ADR 0073).
//!
//! Neither is stored. **Invariant:** a booking's token works only while the booking has the key, and
//! so the address, that the token was mailed for.

use holdfast_api_types::error::account::TokenRefusal;
use holdfast_api_types::language::Language;
use holdfast_api_types::principal::{Credential, Principal, Role};
use holdfast_api_types::visitor::VisitorView;
use holdfast_engine::booking::Booking;
use holdfast_engine::ids::{BookingId, UserId};
use holdfast_engine::{Feature, Principal as Booker, codec, visitor};

use crate::Error;
use crate::accounts::limits::VISIT_MS;
use crate::accounts::mail::{Kind, Mail};
use crate::accounts::secret::{Purpose, Secret};
use crate::accounts::tally::Counted;
use crate::accounts::{AccountError, Identity, Network};

impl Identity {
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
        let reader = self.app.reader();
        let booking = reader.booking(BookingId(secret.id));
        let booking = booking.filter(|it| reader.guest_key(it.guest.guest, it.guest.key).is_some());
        let booking = booking.ok_or(TokenRefusal::Revoked)?;
        // The address may be mistyped, and must not open what an account's password protects.
        let (guest, may_change) = match booking.principal {
            Booker::Guest(guest) if visitor::is_visitor(guest) => (guest, true),
            _ => (visitor::id((secret.id >> 16) as u64, 0), false),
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
        Ok(Principal {
            role: Role::Guest,
            user: UserId(id),
            org: None,
            subject: UserId(id).to_string(),
            expires_s: secret.number / 1_000,
            credential,
            assignment: None,
        })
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
        self.outbox.put(&Mail { id: self.mint(), to, language, kind: Kind::Booking, token }).await;
    }
}
