//! The issuer as a node knows it: its last keys, and when they are fetched again.
//!
//! One task fetches; requests only ask for a fetch and wait for it. **Invariant:** whatever tokens
//! arrive, they cause at most one fetch for each pause. A failed fetch removes no key.

use std::sync::Arc;

use arc_swap::ArcSwap;
use tokio::sync::watch;
use tokio::time::{sleep, timeout};

use crate::accounts::oidc::claims::{Claims, Person};
use crate::accounts::oidc::keys::KeySet;
use crate::accounts::oidc::limits::FETCH_TIMEOUT;
use crate::accounts::oidc::{Refused, Settings, Token, endpoints, fetch};
use crate::clock;

/// Verifies tokens. It has keys only once [`Issuer::run`] runs.
pub struct Issuer {
    settings: Settings,
    known: ArcSwap<Known>,
    phase: watch::Sender<Phase>,
    endpoints: endpoints::Cache,
}

/// What the fetches so far have found.
#[derive(Clone, Default)]
struct Known {
    keys: KeySet,
    generation: u64,
    /// Whether the last fetch succeeded.
    is_current: bool,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Phase {
    /// An unknown key starts a fetch.
    Idle,
    /// An unknown key waits for the fetch.
    Fetching,
    /// An unknown key is answered from the last fetch.
    Paused,
}

impl Issuer {
    pub fn new(settings: Settings) -> Self {
        Self {
            settings,
            known: ArcSwap::default(),
            phase: watch::Sender::new(Phase::Fetching),
            endpoints: endpoints::Cache::default(),
        }
    }

    pub(crate) fn settings(&self) -> &Settings {
        &self.settings
    }

    pub(crate) fn endpoints(&self) -> &endpoints::Cache {
        &self.endpoints
    }

    /// Changes whenever the keys do. A token that was verified before must be verified again.
    pub fn generation(&self) -> u64 {
        self.known.load().generation
    }

    /// The bearer of a token, by the keys that are known. Never waits.
    pub fn verify(&self, token: &Token<'_>) -> Result<Person, Refused> {
        let claims = self.claims_by(&self.known.load(), token)?;
        claims.person(&self.settings, clock::wall_clock_s())
    }

    /// The same, but an unknown key waits for a fetch, unless fetches are paused.
    pub async fn verify_or_fetch(&self, token: &Token<'_>) -> Result<Person, Refused> {
        self.claims(token).await?.person(&self.settings, clock::wall_clock_s())
    }

    /// The claims of a token that the issuer has signed, whatever it is meant for. An unknown key
    /// waits for a fetch, unless fetches are paused.
    pub(crate) async fn claims(&self, token: &Token<'_>) -> Result<Claims, Refused> {
        let seen = self.known.load_full();
        match self.claims_by(&seen, token) {
            Err(Refused::UnknownKey | Refused::Unavailable) => {}
            decided => return decided,
        }
        self.phase.send_if_modified(|phase| {
            // A fetch that has ended since is as good as a new one.
            let starts = *phase == Phase::Idle && Arc::ptr_eq(&seen, &self.known.load());
            if starts {
                *phase = Phase::Fetching;
            }
            starts
        });
        let fetched = timeout(FETCH_TIMEOUT, self.until(|phase| *phase != Phase::Fetching)).await;
        fetched.map_err(|_elapsed| Refused::Unavailable)?;
        self.claims_by(&self.known.load(), token)
    }

    /// Keeps the keys current, until the future is dropped.
    pub async fn run(&self) {
        let mut was_asked = false;
        let mut failed = false;
        loop {
            self.phase.send_replace(Phase::Fetching);
            let fetched = fetch::keys(&self.settings).await;
            self.report(&fetched, failed);
            failed = fetched.is_err();
            self.keep(fetched.ok());
            if was_asked || failed {
                self.phase.send_replace(Phase::Paused);
                sleep(self.settings.pause).await;
            }
            if !failed {
                self.phase.send_replace(Phase::Idle);
                let asked = self.until(|phase| *phase == Phase::Fetching);
                was_asked = timeout(self.settings.refresh, asked).await.is_ok();
            }
        }
    }

    fn claims_by(&self, known: &Known, token: &Token<'_>) -> Result<Claims, Refused> {
        match token.verify(&known.keys, &self.settings.algorithms) {
            Err(Refused::UnknownKey) if !known.is_current => Err(Refused::Unavailable),
            claims => claims,
        }
    }

    async fn until(&self, reached: impl FnMut(&Phase) -> bool) {
        // It fails only without a sender, which `self` has.
        let _ = self.phase.subscribe().wait_for(reached).await;
    }

    fn keep(&self, fetched: Option<KeySet>) {
        let mut known = Known::clone(&self.known.load());
        known.is_current = fetched.is_some();
        if let Some(keys) = fetched.filter(|keys| *keys != known.keys) {
            known.keys = keys;
            known.generation += 1;
        }
        self.known.store(Arc::new(known));
    }

    /// Counts every fetch; logs the beginning and the end of an outage.
    fn report(&self, fetched: &anyhow::Result<KeySet>, failed_before: bool) {
        let Settings { issuer, algorithms, .. } = &self.settings;
        let result = if fetched.is_ok() { "ok" } else { "failed" };
        metrics::counter!("holdfast_oidc_key_fetches_total", "result" => result).increment(1);
        match fetched {
            Err(error) if !failed_before => tracing::warn!(
                issuer,
                error = format!("{error:#}"),
                "the issuer's keys cannot be fetched: known keys stay valid, and tokens with \
                 other keys get 503. Guests with such tokens cannot book. Check the issuer and \
                 [identity]; the node keeps trying"
            ),
            Ok(keys) if algorithms.iter().all(|it| keys.fitting(*it, None).next().is_none()) => {
                tracing::warn!(
                    issuer,
                    "the issuer publishes no key of an allowed algorithm: all its tokens are \
                     refused. Guests cannot book. Compare its keys with identity.algorithms"
                );
            }
            Ok(_) if failed_before => tracing::info!(issuer, "the issuer answers again"),
            Ok(_) | Err(_) => {}
        }
    }
}
