//! What an owner does with webhooks: create, read, change, rotate, remove, test and redeliver.
//!
//! Handlers check that the caller is an owner. **Invariant:** every change carries a note, and nothing
//! here waits for a receiver.

use bincode::{Decode, Encode};
use holdfast_api_types::error::account::check_room;
use holdfast_api_types::error::webhook::WebhookError;
use holdfast_api_types::error::{Thing, Unavailable};
use holdfast_api_types::page::{Page, Paging, cut};
use holdfast_api_types::principal::Principal;
use holdfast_api_types::webhook::{
    Amendment, DeliveryId, DeliveryView, Draft, QueuedView, Status, Url, WebhookId, WebhookView,
};
use holdfast_engine::Feature;
use holdfast_engine::Idempotency;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::ids::UserId;
use holdfast_replication::feed::Position;

use super::endpoint::{Endpoint, Listed, Reason, Request};
use super::progress::Progress;
use super::secret::Secret;
use super::{Webhooks, log, message};
use crate::accounts::Sealed;
use crate::accounts::teams::partner_of;
use crate::catalogue::check_version;
use crate::outbound::Breaker;
use crate::registry::Transaction;
use crate::webhooks::limits::{
    SECRET_OVERLAP_MS, SECRET_REPLAY_MS, WEBHOOK_REQUESTS_MAX, WEBHOOKS_PER_PARTNER_MAX,
};
use crate::{Done, Error, random};

/// The stored answer to a request that made a secret.
#[derive(Encode, Decode)]
struct WithSecret {
    endpoint: Endpoint,
    breaker: Option<Breaker>,
    by: UserId,
    at_ms: LogTimeMs,
}

impl Webhooks {
    pub async fn add(
        &self,
        caller: &Principal,
        draft: &Draft,
        key: Idempotency,
    ) -> Result<Done<WebhookView>, Error> {
        let partner = partner_of(caller)?;
        let acting = self.app.on_behalf_of(caller);
        let id = self.app.mint(partner.group());
        let url = self.sealed(id, &draft.url)?;
        self.check_known(&draft.types)?;
        acting.make_known(partner).await?;
        let applied = acting.transact(Some(key), |transaction| {
            let mut listed = transaction.get::<Listed>(partner)?.unwrap_or_default();
            check_room(listed.0.len(), WEBHOOKS_PER_PARTNER_MAX)?;
            transaction.check_capacity::<Endpoint>()?;
            listed.0.push(id);
            listed.0.sort_unstable();
            transaction.put(partner, &listed);
            let endpoint = Endpoint {
                id,
                partner,
                version: 1,
                url: url.clone(),
                types: draft.types.clone(),
                disabled: None,
                epoch: 0,
                salt: random::bits(),
                previous: None,
                created_ms: self.app.now_ms(),
                created_after: Position::after_entry(self.app.reader().applied_index()),
                requests: Vec::new(),
            };
            transaction.note(endpoint.note("created"));
            self.put_with_secret(transaction, caller, endpoint)
        });
        self.with_secret(caller, &applied.await?.answer()?)
    }

    /// Makes a new secret. The last one still signs for a while; any earlier one ends now.
    pub async fn rotate(
        &self,
        caller: &Principal,
        id: WebhookId,
        key: Idempotency,
    ) -> Result<Done<WebhookView>, Error> {
        let applied = self.app.on_behalf_of(caller).transact(Some(key), |transaction| {
            let mut endpoint = own(caller, transaction.get(id)?)?;
            endpoint.previous = Some((endpoint.salt, self.app.now_ms() + SECRET_OVERLAP_MS));
            endpoint.salt = random::bits();
            endpoint.version += 1;
            transaction.note(endpoint.note("rotated"));
            self.put_with_secret(transaction, caller, endpoint)
        });
        self.with_secret(caller, &applied.await?.answer()?)
    }

    /// `version` is the one that the caller has read; `None` for any.
    pub async fn amend(
        &self,
        caller: &Principal,
        id: WebhookId,
        version: Option<u32>,
        amendment: &Amendment,
    ) -> Result<Done<WebhookView>, Error> {
        let url = amendment.url.as_ref().map(|url| self.sealed(id.0, url)).transpose()?;
        self.check_known(amendment.types.as_deref().unwrap_or_default())?;
        let amended = self.app.transact(|transaction| {
            transaction.by_caller(caller)?;
            let mut endpoint = own(caller, transaction.get(id)?)?;
            check_version(version, endpoint.version)?;
            if url.is_some() || amendment.status == Some(Status::Active) {
                endpoint.epoch += 1;
            }
            endpoint.url = url.clone().unwrap_or(endpoint.url);
            endpoint.types = amendment.types.clone().unwrap_or(endpoint.types);
            endpoint.disabled = match amendment.status {
                Some(Status::Active) => None,
                Some(Status::Disabled) => endpoint.disabled.or(Some(Reason::Requested)),
                None => endpoint.disabled,
            };
            endpoint.version += 1;
            transaction.put(id, &endpoint);
            transaction.note(endpoint.note("changed"));
            self.view(&endpoint)
        });
        amended.await
    }

    pub async fn remove(&self, caller: &Principal, id: WebhookId) -> Result<Done<()>, Error> {
        let removed = self.app.transact(|transaction| {
            transaction.by_caller(caller)?;
            let endpoint = own(caller, transaction.get(id)?)?;
            let mut listed = transaction.get::<Listed>(endpoint.partner)?.unwrap_or_default();
            listed.0.retain(|other| *other != id.0);
            if listed.0.is_empty() {
                transaction.remove::<Listed>(endpoint.partner);
            } else {
                transaction.put(endpoint.partner, &listed);
            }
            transaction.remove::<Endpoint>(id);
            transaction.remove::<Progress>(id);
            log::remove(transaction, id.0);
            transaction.note(endpoint.note("removed"));
            Ok(())
        });
        removed.await
    }

    /// Queues a message again, or without one a test.
    pub async fn request(
        &self,
        caller: &Principal,
        id: WebhookId,
        again: Option<DeliveryId>,
        key: Idempotency,
    ) -> Result<Done<QueuedView>, Error> {
        let applied = self.app.on_behalf_of(caller).transact(Some(key), |transaction| {
            let mut endpoint = own(caller, transaction.get(id)?)?;
            let (delivery, kind) = match again {
                Some(delivery) => (delivery.0, self.kind_of(&endpoint, delivery)?),
                None => (message::new_test_id(), message::TEST.to_owned()),
            };
            let sent = Progress::stored(&self.app, &endpoint)?.requests;
            let number = endpoint.requests.last().map_or(0, |last| last.number) + 1;
            endpoint.requests.retain(|request| request.number > sent);
            if endpoint.requests.len() >= WEBHOOK_REQUESTS_MAX {
                return Err(Error::Webhook(WebhookError::Busy { most: WEBHOOK_REQUESTS_MAX }));
            }
            endpoint.requests.push(Request { number, delivery, kind });
            transaction.put(id, &endpoint);
            transaction.note(endpoint.note(if again.is_some() { "redelivered" } else { "tested" }));
            transaction.answer(&delivery);
            Ok(())
        });
        let done: Done<u128> = applied.await?.answer()?;
        Ok(done.with(QueuedView { id: DeliveryId(done.made).to_string() }))
    }

    pub fn read(&self, caller: &Principal, id: WebhookId) -> Result<WebhookView, Error> {
        self.view(&own(caller, self.app.row(id)?)?)
    }

    /// Oldest first.
    pub fn list(&self, caller: &Principal, paging: &Paging) -> Result<Page<WebhookView>, Error> {
        let (after, most) = paging.by_id()?;
        let listed = self.app.row::<Listed>(partner_of(caller)?)?.unwrap_or_default();
        let mut views = Vec::new();
        for id in listed.0.into_iter().filter(|id| Some(*id) > after) {
            if let Some(endpoint) = self.app.row(WebhookId(id))? {
                views.push((id.to_be_bytes(), self.view(&endpoint)?));
            }
        }
        Ok(cut(most, views.into_iter()))
    }

    /// Newest first.
    pub fn deliveries(
        &self,
        caller: &Principal,
        id: WebhookId,
        paging: &Paging,
    ) -> Result<Page<DeliveryView>, Error> {
        let (before, most) = paging.by_id()?;
        own(caller, self.app.row(id)?)?;
        let attempts = log::read(&self.app, id.0)?.into_iter().map(|it| (it.number.into(), it));
        let older = attempts.filter(|(number, _)| before.is_none_or(|before| *number < before));
        Ok(cut(most, older.map(|(number, attempt)| (u128::to_be_bytes(number), attempt.view()))))
    }

    fn sealed(&self, id: u128, url: &Url) -> Result<Sealed, Error> {
        let sealed = || Sealed::new(self.app.sealer(), id, &url.text);
        self.dialer.allows(url).then(sealed).ok_or(Error::Webhook(WebhookError::UrlForbidden))
    }

    /// A leader that knows only the first rules would skip the events of payments.
    fn check_known(&self, types: &[String]) -> Result<(), Error> {
        let names_payments = types.iter().any(|name| name.starts_with("payment."));
        if names_payments && !self.app.reader().has(Feature::FullLedger) {
            return Err(Error::Unavailable(Unavailable::Upgrading));
        }
        Ok(())
    }

    fn view(&self, endpoint: &Endpoint) -> Result<WebhookView, Error> {
        endpoint.view(self.app.sealer(), Progress::stored(&self.app, endpoint)?.breaker)
    }

    /// The type of a message that is in the log, or waits.
    fn kind_of(&self, endpoint: &Endpoint, id: DeliveryId) -> Result<String, Error> {
        let logged =
            log::read(&self.app, endpoint.id)?.into_iter().map(|it| (it.delivery, it.kind));
        let waiting = endpoint.requests.iter().map(|it| (it.delivery, it.kind.clone()));
        let found = logged.chain(waiting).find(|(delivery, _)| *delivery == id.0);
        found.map(|(_, kind)| kind).ok_or(Error::NotFound(Thing::Delivery))
    }

    fn put_with_secret(
        &self,
        transaction: &mut Transaction<'_>,
        caller: &Principal,
        endpoint: Endpoint,
    ) -> Result<(), Error> {
        let breaker = Progress::stored(&self.app, &endpoint)?.breaker;
        let at_ms = self.app.now_ms();
        transaction.put(WebhookId(endpoint.id), &endpoint);
        transaction.answer(&WithSecret { endpoint, breaker, by: caller.user, at_ms });
        Ok(())
    }

    /// A late retry, or that of another user, gets no secret.
    fn with_secret(
        &self,
        caller: &Principal,
        done: &Done<WithSecret>,
    ) -> Result<Done<WebhookView>, Error> {
        let (WithSecret { endpoint, breaker, by, at_ms }, sealer) = (&done.made, self.app.sealer());
        let is_shown = *by == caller.user && self.app.now_ms() < *at_ms + SECRET_REPLAY_MS;
        let secret = is_shown.then(|| Secret::of(sealer, endpoint.id, endpoint.salt).text());
        Ok(done.with(WebhookView { secret, ..endpoint.view(sealer, *breaker)? }))
    }
}

fn own(caller: &Principal, endpoint: Option<Endpoint>) -> Result<Endpoint, Error> {
    let own = endpoint.filter(|endpoint| Some(endpoint.partner) == caller.org);
    own.ok_or(Error::NotFound(Thing::Webhook))
}
