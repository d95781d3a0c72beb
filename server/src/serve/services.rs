//! Constructs the services of a node.

use std::sync::Arc;

use holdfast_api::handlers::audit::DOORS;
use holdfast_api_types::found::Cards;
use holdfast_http::auth::outside::OutsideIssuer;
use holdfast_http::lanes::Lanes;
use holdfast_http::rate::Rates;
use holdfast_http::readiness::Readiness;
use holdfast_http::settings::Settings;
use holdfast_http::state::{AppState, Shared};
use holdfast_marketplace::accounts::Identity;
use holdfast_marketplace::accounts::keys::Keys;
use holdfast_marketplace::audit::Audit;
use holdfast_marketplace::events::Events;
use holdfast_marketplace::imports::Imports;
use holdfast_marketplace::mail::Mailer;
use holdfast_marketplace::payments::provider_webhooks::Inbox;
use holdfast_marketplace::photos::{self, Media};
use holdfast_marketplace::privacy::Privacy;
use holdfast_marketplace::seal::key_name;
use holdfast_marketplace::webhooks::Webhooks;
use holdfast_marketplace::{App, Marketplace};
use holdfast_mirror::Mirror;
use holdfast_snapshot::backup::Hash;
use holdfast_telemetry::Telemetry;
use tokio::runtime::Handle;
use tokio::sync::Semaphore;
use zeroize::Zeroizing;

/// The secrets of a node; wiped from memory when dropped.
pub struct Secrets {
    /// Seed of the Ed25519 key that signs tokens.
    pub signing_seed: Zeroizing<[u8; 32]>,
    /// Encrypts each guest's key.
    pub deployment_key: Zeroizing<[u8; 32]>,
    /// Authenticates operators.
    pub operator_token: Zeroizing<String>,
}

/// `app` must use the deployment key in `secrets`. The current runtime becomes the shared one.
pub fn app_state(
    app: App,
    audit: Audit,
    lanes: Lanes,
    settings: Settings,
    cluster_id: &str,
    secrets: &Secrets,
    telemetry: Telemetry,
) -> AppState {
    let mirror = |settings| Mirror::new(app.node().clone(), settings, cluster_id, &DOORS);
    AppState(Arc::new(Shared {
        mirror: settings.mirror.clone().map(mirror),
        readiness: Readiness::new(app.node().in_cluster(), settings.ready_after_load),
        marketplace: marketplace(app, audit, lanes.bulk().handle(), &settings, cluster_id, secrets),
        rates: Rates::new(&settings.limits),
        lanes,
        streams: Arc::default(),
        shared_runtime: Handle::current(),
        outside_issuer: settings.oidc.clone().map(OutsideIssuer::new).map(Arc::new),
        telemetry,
        operator_token: secrets.operator_token.clone(),
        verifying: Arc::new(Semaphore::new(1)),
        backed_up_as: (
            u128::from_str_radix(cluster_id, 16).unwrap_or(0),
            Hash(key_name(&secrets.deployment_key)),
        ),
        backup: Arc::default(),
        readers_shown: Default::default(),
        members_shown: Default::default(),
        settings,
    }))
}

/// `background` runs the long work of the audit trail and of photos.
fn marketplace(
    app: App,
    audit: Audit,
    background: &Handle,
    settings: &Settings,
    cluster_id: &str,
    secrets: &Secrets,
) -> Marketplace {
    let data_dir = &settings.data_dir;
    let keys = Keys::new(cluster_id, &secrets.signing_seed);
    let queues_mails = settings.mail.as_ref().is_some_and(|mail| mail.queues_account_mails);
    let accounts =
        Arc::new(Identity::new(app.clone(), keys, data_dir).queueing_mails(queues_mails));
    let mailer =
        Arc::new(Mailer::new(app.clone(), accounts.clone(), settings.mail.clone(), data_dir));
    let webhooks = Webhooks::new(app.clone(), accounts.clone(), settings.webhooks_allow_private);
    // By cluster, so that one restored from a backup never deletes the files of the original.
    let store = settings.media.as_ref().map(|store| store.within("imports").within(cluster_id));
    let imports =
        Imports::new(app.clone(), data_dir.join("imports"), store, &secrets.deployment_key);
    let options = photos::Options {
        dir: data_dir.join("photos"),
        store: settings.media.clone(),
        public_url: settings.media_url.clone(),
        cluster_id,
        secret: &secrets.deployment_key,
        runtime: background.clone(),
    };
    let photos = Arc::new(Media::new(app.clone(), options));
    let per_address = settings.limits.connections_per_address as usize;
    Marketplace {
        audit: audit.working_on(background.clone()),
        cards: Cards::new(photos.clone()),
        events: Events::new(app.clone(), settings.connections_max, per_address),
        imports: Arc::new(imports),
        privacy: Privacy::new(app.clone(), accounts.clone(), mailer.clone(), data_dir),
        provider_webhooks: Inbox::new(app.clone(), settings.payments.clone()),
        webhooks: Arc::new(webhooks),
        accounts,
        mailer,
        photos,
        app,
    }
}
