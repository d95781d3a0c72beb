//! A request to book whose guest has to act at the provider: lets the hold wait for that.
//!
//! **Invariant:** the guest learns the provider's URL only once the log has the booking that the
//! payment will make.

use holdfast_api_types::error::Error;
use holdfast_engine::booking::Payment;
use holdfast_engine::command::{Along, AwaitTransfer, Pay};
use holdfast_engine::ids::{BookingId, HoldId};

use super::{Purchase, unknown_if_temporary};
use crate::limits::{CHECKOUT_MS_KEPT, CHECKOUT_WINDOW_S};
use crate::payments::checkout::Checkout;

impl Purchase<'_> {
    /// `payment` has the provider's reference of what the guest has to do.
    pub(super) async fn await_guest(&self, hold: HoldId, payment: Payment) -> Result<(), Error> {
        let app = self.by.app;
        let intent = payment.intent;
        let guest = app.seal(BookingId(intent), &self.draft.personal_by_rooms());
        // To the engine, every long wait for money is one for a transfer.
        let wait = AwaitTransfer {
            hold,
            intent,
            window_s: CHECKOUT_WINDOW_S,
            guest: guest.sealed.guest,
            guest_key: guest.key,
            is_claimed: false,
        };
        let checkout = Checkout {
            hold,
            principal: self.by.acting(),
            request: self.idempotency,
            guest: guest.sealed,
            payment,
            kept_until_ms: app.now_ms() + CHECKOUT_MS_KEPT,
        };
        // Without the request's key, under which the booking or its refusal will be stored.
        let recorded = app.transact(|transaction| {
            transaction.by_caller(self.by.principal)?;
            if transaction.get::<Checkout>(BookingId(intent))?.is_none() {
                transaction.check_capacity::<Checkout>()?;
                transaction.put(BookingId(intent), &checkout);
                transaction.along(Along::Pay(Pay::Await(wait.clone()).into()));
            }
            Ok::<_, Error>(())
        });
        recorded.await.map(drop).map_err(unknown_if_temporary)
    }
}
