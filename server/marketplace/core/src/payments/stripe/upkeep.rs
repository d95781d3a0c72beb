//! The work at Stripe that no payment waits for: which account the deployment uses, the cards of
//! erased guests, and the daily comparison.
//!
//! **Invariant:** once the log names a live account, a node with a test key begins no payment at Stripe.
//! Nor does one with another account's key, from the moment that Stripe has told it so.

use holdfast_api_types::error::{Error, PaymentError};
use holdfast_engine::booking::Booking;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::codec::{Decode, Encode};
use holdfast_engine::ids::BookingId;
use tokio::time::sleep;

use super::api::path_of;
use super::{METHODS, Stripe, authorise, comparison};
use crate::App;
use crate::bookings::purchase::is_for_now;
use crate::jobs::Job;
use crate::payments::STEPS;
use crate::payments::limits::{CARD_DAYS_KEPT, STRIPE_UPKEEP_EVERY, STRIPE_UPKEEP_PAUSE_MS};
use crate::payments::settle::Stall;
use crate::registry::{Row, Table};

/// Real money moves, in this account.
#[derive(Encode, Decode)]
struct LiveAccount {
    /// A restricted key may not tell it.
    id: Option<String>,
    /// Earlier bookings were paid with test cards.
    since_ms: LogTimeMs,
}

impl Row for LiveAccount {
    type Id = ();
    const TABLE: Table = Table::LiveAccount;
}

/// The booking's guest is erased, and Stripe still has the customer of this payment.
#[derive(Encode, Decode)]
struct CardToDelete(String);

impl Row for CardToDelete {
    type Id = BookingId;
    const TABLE: Table = Table::CardsToDelete;
}

impl Stripe {
    fn own_id(&self) -> Option<&String> {
        self.account_id.get()?.as_ref()
    }

    fn fits(&self, LiveAccount { id: stored, .. }: &LiveAccount) -> bool {
        let account = &self.background.account;
        let is_meant = |own: &String| {
            stored.as_ref().is_none_or(|it| it == own) || account.id.as_ref() == Some(own)
        };
        account.is_live && self.own_id().is_none_or(is_meant)
    }

    async fn keep_up(&self, app: &App) -> Result<(), Stall> {
        if self.background.account.is_live {
            self.name_account(app).await?;
        }
        if !app.node().leads() || app.row(())?.is_some_and(|it| !self.fits(&it)) {
            return Ok(());
        }
        self.delete_cards(app).await?;
        comparison::run_if_due(app, self).await
    }

    /// Any node does it, and first without the id, because its payments wait for this record.
    async fn name_account(&self, app: &App) -> Result<(), Stall> {
        let write = async || {
            let written = app.transact(|transaction| {
                let stored = transaction.get::<LiveAccount>(())?;
                if stored.as_ref().is_none_or(|it| self.fits(it)) {
                    let since_ms = stored.as_ref().map_or(app.now_ms(), |it| it.since_ms);
                    let id = self.own_id().cloned().or(stored.and_then(|it| it.id));
                    transaction.put((), &LiveAccount { id, since_ms });
                }
                Ok::<_, Error>(())
            });
            written.await
        };
        if !app.has_row::<LiveAccount>(()) {
            write().await?;
        }
        if self.account_id.get().is_none() {
            let _ = self.account_id.set(STEPS.call(self.background.account_id()).await?);
        }
        let is_outdated = |it: LiveAccount| {
            self.fits(&it) && self.own_id().is_some_and(|own| it.id.as_ref() != Some(own))
        };
        if app.row(())?.is_some_and(is_outdated) {
            write().await?;
        }
        Ok(())
    }

    async fn delete_cards(&self, app: &App) -> Result<(), Stall> {
        for (id, CardToDelete(payment)) in Vec::from_iter(app.rows::<CardToDelete>(None)) {
            // An operator can erase the guest of a stay that the card still guarantees.
            if app
                .reader()
                .booking(id)
                .is_some_and(|it| it.is_unsettled() || app.is_ahead(&it, CARD_DAYS_KEPT))
            {
                continue;
            }
            if let Some(payment) = STEPS.call(self.background.find(&path_of(&payment))).await? {
                STEPS.call(authorise::delete_customer(&self.background, &payment)).await?;
            }
            app.remove_row::<CardToDelete>(id).await?;
        }
        Ok(())
    }
}

impl App {
    /// Runs on every node; `None` without Stripe.
    pub fn stripe_job(&self) -> Option<Job> {
        let (app, stripe) = (self.clone(), self.payments().stripe.clone()?);
        Some(Job::on_every_node("stripe", async move {
            let mut retry_ms = LogTimeMs(0);
            loop {
                if retry_ms <= app.now_ms()
                    && let Err(error) = Box::pin(stripe.keep_up(&app)).await
                {
                    // A node that has just started has no leader yet.
                    if matches!(&error, Stall::Log(error) if is_for_now(error)) {
                        sleep(STRIPE_UPKEEP_EVERY).await;
                        continue;
                    }
                    retry_ms = app.now_ms() + STRIPE_UPKEEP_PAUSE_MS;
                    tracing::warn!(
                        %error,
                        "the comparison with Stripe or the deletion of a card has failed, and is \
                         tried again. Guests are not affected. Check [payments.stripe] if this goes on"
                    );
                }
                comparison::show(&app);
                sleep(STRIPE_UPKEEP_EVERY).await;
            }
        }))
    }

    /// Since when real money moves. What was booked earlier was paid in a sandbox. 0 while all is.
    pub(crate) fn live_since_ms(&self) -> Result<LogTimeMs, Error> {
        Ok(self.row::<LiveAccount>(())?.map_or(LogTimeMs(0), |it| it.since_ms))
    }

    /// Refuses a new payment with a key that is not of the deployment's live account.
    pub(crate) fn check_account(&self, method: &str) -> Result<(), Error> {
        let stripe = self.payments().stripe.as_ref().filter(|_| METHODS.contains(&method));
        let Some(stripe) = stripe else { return Ok(()) };
        match self.row(())? {
            None if stripe.background.account.is_live => {
                return Err(PaymentError::Unavailable.into());
            }
            Some(stored) if !stripe.fits(&stored) => {}
            _ => return Ok(()),
        }
        tracing::error!(
            "this node's Stripe key is a test key, or of another account than the one that has taken \
             real money: guests cannot pay there. Correct payments.stripe.secret_key, or name a new \
             account in payments.stripe.account"
        );
        metrics::counter!("holdfast_payment_provider_errors_total", "cause" => "account")
            .increment(1);
        Err(PaymentError::Unavailable.into())
    }

    /// Has the leader delete what Stripe keeps of this booking's guest, once no charge can follow.
    pub async fn delete_card_of(&self, booking: &Booking) -> Result<(), Error> {
        if !METHODS.contains(&booking.payment.method.as_str())
            || booking.payment.provider_reference.is_empty()
        {
            return Ok(());
        }
        self.put_row(booking.id, &CardToDelete(booking.payment.provider_reference.clone())).await
    }
}
