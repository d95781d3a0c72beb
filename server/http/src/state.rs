//! What all doors share: the application, token keys, limits, readiness. Cheap to clone.

use std::sync::atomic::{AtomicU8, Ordering};
use std::sync::{Arc, LazyLock};

use holdfast_app::events::Events;
use holdfast_app::principal::Principal;
use holdfast_app::seal::{Sealer, key_name};
use holdfast_app::{App, OnBehalfOf};
use holdfast_audit::Audit;
use holdfast_backup::archiver::Source;
use holdfast_backup::keeper::Told;
use holdfast_contract::audit::DoorNames;
use holdfast_contract::found::Cards;
use holdfast_engine::Reader;
use holdfast_engine::civil::LogTimeMs;
use holdfast_identity::Identity;
use holdfast_imports::Imports;
use holdfast_media::Media;
use holdfast_mirror::Mirror;
use holdfast_objects::Store;
use holdfast_outbox::mail::Queue;
use holdfast_outbox::{Mailer, Webhooks};
use holdfast_payments::inbox::Inbox;
use holdfast_privacy::Privacy;
use holdfast_replication::Node;
use holdfast_snapshot::backup::Hash;
use holdfast_telemetry::Telemetry;
use tokio::runtime::Handle;
use tokio::sync::Semaphore;
use zeroize::Zeroizing;

use crate::ari::Streams;
use crate::auth::Keys;
use crate::auth::outside::OutsideIssuer;
use crate::lanes::Lanes;
use crate::rate::Rates;
use crate::recorder::Shown;
use crate::settings::Settings;

/// The secrets of a node; wiped from memory when dropped.
pub struct Secrets {
    /// Seed of the Ed25519 key that signs tokens.
    pub signing_seed: Zeroizing<[u8; 32]>,
    /// Encrypts each guest's key.
    pub deployment_key: Zeroizing<[u8; 32]>,
    /// Authenticates operators.
    pub operator_token: Zeroizing<String>,
}

/// Shared by all doors of a node.
#[derive(Clone)]
pub struct AppState(Arc<Inner>);

#[allow(unsafe_code, reason = "the compiler would prove this again for every future: ADR 0053")]
const _: () = {
    const fn is_shareable<T: Send + Sync>() {}
    is_shareable::<Arc<Inner>>();
    // SAFETY: its only field is `Send`, as checked above.
    unsafe impl Send for AppState {}
    // SAFETY: its only field is `Sync`, as checked above.
    unsafe impl Sync for AppState {}
};

struct Inner {
    app: App,
    identity: Arc<Identity>,
    webhooks: Arc<Webhooks>,
    mailer: Arc<Mailer>,
    inbox: Inbox,
    privacy: Privacy,
    imports: Arc<Imports>,
    media: Arc<Media>,
    mirror: Option<Arc<Mirror>>,
    audit: Audit,
    cards: Cards,
    events: Events,
    operator_token: Zeroizing<String>,
    streams: Arc<Streams>,
    outside_issuer: Option<Arc<OutsideIssuer>>,
    rates: Rates,
    lanes: Lanes,
    shared_runtime: Handle,
    readiness: Readiness,
    /// Held during a verification of the log.
    verifying: Arc<Semaphore>,
    settings: Settings,
    /// Identifies in backups the deployment, and the key that decrypts guests' data.
    backed_up_as: (u128, Hash),
    backup: Arc<Told>,
    readers_shown: Shown,
    members_shown: Shown,
    telemetry: Telemetry,
}

impl AppState {
    /// `app` must use the deployment key in `secrets`. The current runtime becomes the shared one.
    pub fn new(
        app: App,
        audit: Audit,
        lanes: Lanes,
        settings: Settings,
        cluster_id: &str,
        secrets: &Secrets,
        telemetry: Telemetry,
        doors: &'static LazyLock<DoorNames>,
    ) -> Self {
        let keys = Keys::new(cluster_id, &secrets.signing_seed);
        let readiness = Readiness::new(app.node().in_cluster(), settings.ready_after_load);
        let per_address = settings.limits.connections_per_address as usize;
        // By cluster, so that one restored from a backup never deletes the files of the original.
        let store = settings.media.as_ref().map(|it| it.within("imports").within(cluster_id));
        let dir = settings.data_dir.join("imports");
        let mirror = |it| Mirror::new(app.node().clone(), it, cluster_id, doors);
        let is_queued = settings.mail.as_ref().is_some_and(|mail| mail.queues_account_mails);
        let courier = is_queued.then(|| Box::new(Queue(app.clone())) as _);
        let identity = Identity::new(app.clone(), keys, &settings.data_dir).mailing_by(courier);
        let (identity, mail) = (Arc::new(identity), settings.mail.clone());
        let webhooks =
            Webhooks::new(app.clone(), identity.clone(), settings.webhooks_allow_private);
        let mailer = Arc::new(Mailer::new(app.clone(), identity.clone(), mail, &settings.data_dir));
        let media = open_media(&app, &settings, (cluster_id, secrets), &lanes);
        Self(Arc::new(Inner {
            mirror: settings.mirror.clone().map(mirror),
            imports: Imports::new(app.clone(), dir, store, &secrets.deployment_key).into(),
            events: Events::new(app.clone(), settings.connections_max, per_address),
            webhooks: webhooks.into(),
            inbox: Inbox::new(app.clone(), settings.payments.clone()),
            privacy: Privacy::new(
                app.clone(),
                identity.clone(),
                mailer.clone(),
                &settings.data_dir,
            ),
            mailer,
            identity,
            app,
            audit: audit.working_on(lanes.bulk().handle().clone()),
            cards: Cards::new(media.clone()),
            media,
            operator_token: secrets.operator_token.clone(),
            streams: Arc::default(),
            outside_issuer: settings.oidc.clone().map(OutsideIssuer::new).map(Arc::new),
            rates: Rates::new(&settings.limits),
            lanes,
            shared_runtime: Handle::current(),
            readiness,
            verifying: Arc::new(Semaphore::new(1)),
            settings,
            backed_up_as: (
                u128::from_str_radix(cluster_id, 16).unwrap_or(0),
                Hash(key_name(&secrets.deployment_key)),
            ),
            backup: Arc::default(),
            readers_shown: Shown::default(),
            members_shown: Shown::default(),
            telemetry,
        }))
    }

    /// The use cases.
    pub fn app(&self) -> &App {
        &self.0.app
    }

    /// The use cases of this principal.
    pub fn on_behalf_of<'a>(&'a self, principal: &'a Principal) -> OnBehalfOf<'a> {
        self.0.app.on_behalf_of(principal)
    }

    pub fn audit(&self) -> &Audit {
        &self.0.audit
    }

    pub fn mirror(&self) -> Option<&Arc<Mirror>> {
        self.0.mirror.as_ref()
    }

    pub fn node(&self) -> &Node {
        self.0.app.node()
    }

    pub fn reader(&self) -> &Reader {
        self.0.app.reader()
    }

    /// Log time, in milliseconds since 1970.
    pub fn now_ms(&self) -> LogTimeMs {
        self.0.app.now_ms()
    }

    pub fn keys(&self) -> &Keys {
        self.0.identity.keys()
    }

    /// Accounts, sessions and API keys.
    pub fn identity(&self) -> &Identity {
        &self.0.identity
    }

    pub fn imports(&self) -> &Arc<Imports> {
        &self.0.imports
    }

    /// Photos.
    pub fn media(&self) -> &Arc<Media> {
        &self.0.media
    }

    /// Takes the webhooks of payment providers.
    pub fn inbox(&self) -> &Inbox {
        &self.0.inbox
    }

    pub fn mailer(&self) -> &Arc<Mailer> {
        &self.0.mailer
    }

    pub fn webhooks(&self) -> &Arc<Webhooks> {
        &self.0.webhooks
    }

    /// Exports and erasures.
    pub fn privacy(&self) -> &Privacy {
        &self.0.privacy
    }

    /// Hotels as search results show them.
    pub fn cards(&self) -> &Cards {
        &self.0.cards
    }

    /// Availability streams and partners' events.
    pub fn events(&self) -> &Events {
        &self.0.events
    }

    pub fn sealer(&self) -> &Sealer {
        self.0.app.sealer()
    }

    pub fn operator_token(&self) -> &str {
        &self.0.operator_token
    }

    /// The open bulk streams.
    pub fn streams(&self) -> &Arc<Streams> {
        &self.0.streams
    }

    /// The external issuer; `None` with the embedded identity.
    pub fn outside_issuer(&self) -> Option<&Arc<OutsideIssuer>> {
        self.0.outside_issuer.as_ref()
    }

    /// The rate limits.
    pub fn rates(&self) -> &Rates {
        &self.0.rates
    }

    /// The overload protection.
    pub fn lanes(&self) -> &Lanes {
        &self.0.lanes
    }

    /// For long work, which would keep the other connections of a door's thread waiting.
    pub fn shared_runtime(&self) -> &Handle {
        &self.0.shared_runtime
    }

    pub fn readiness(&self) -> &Readiness {
        &self.0.readiness
    }

    pub fn verifying(&self) -> &Arc<Semaphore> {
        &self.0.verifying
    }

    /// The state of the continuous backup.
    pub fn backup(&self) -> &Arc<Told> {
        &self.0.backup
    }

    /// This node's log and state, for a backup at `place`.
    pub fn backup_source(&self, place: Store) -> Source {
        let (cluster, keys) = self.0.backed_up_as;
        Source {
            place,
            node: self.node().clone(),
            audit: Some(self.audit().clone()),
            files: vec![self.media().clone(), self.imports().clone()],
            cluster,
            keys,
        }
    }

    /// The members in the metrics.
    pub fn members_shown(&self) -> &Shown {
        &self.0.members_shown
    }

    /// The readers of the change feed in the metrics.
    pub fn readers_shown(&self) -> &Shown {
        &self.0.readers_shown
    }

    /// Traces and refusals.
    pub fn telemetry(&self) -> &Telemetry {
        &self.0.telemetry
    }

    pub fn settings(&self) -> &Settings {
        &self.0.settings
    }
}

fn open_media(
    app: &App,
    settings: &Settings,
    (cluster_id, secrets): (&str, &Secrets),
    lanes: &Lanes,
) -> Arc<Media> {
    let options = holdfast_media::Options {
        dir: settings.data_dir.join("photos"),
        store: settings.media.clone(),
        public_url: settings.media_url.clone(),
        cluster_id,
        secret: &secrets.deployment_key,
        runtime: lanes.bulk().handle().clone(),
    };
    Arc::new(Media::new(app.clone(), options))
}

/// Whether the node should get traffic.
pub struct Readiness {
    phase: AtomicU8,
}

const LOADING: u8 = 0;
const SERVING: u8 = 1;
const STOPPING: u8 = 2;
/// The cluster's settings are missing, or no leader has confirmed this node's state yet.
const STARTING: u8 = 3;
const STARTING_THEN_LOADING: u8 = 4;

impl Readiness {
    fn new(in_cluster: bool, after_load: bool) -> Self {
        let phase = match (in_cluster, after_load) {
            (false, false) => SERVING,
            (false, true) => LOADING,
            (true, false) => STARTING,
            (true, true) => STARTING_THEN_LOADING,
        };
        Self { phase: AtomicU8::new(phase) }
    }

    /// The log has the cluster's settings, and this node's state is confirmed.
    pub fn set_settled(&self) {
        for (from, to) in [(STARTING, SERVING), (STARTING_THEN_LOADING, LOADING)] {
            // Relaxed: an independent flag; it publishes nothing.
            let _ = self.phase.compare_exchange(from, to, Ordering::Relaxed, Ordering::Relaxed);
        }
    }

    /// The demo's data is loaded.
    pub fn set_loaded(&self) {
        // Relaxed: an independent flag; it publishes nothing.
        let _ = self.phase.compare_exchange(LOADING, SERVING, Ordering::Relaxed, Ordering::Relaxed);
    }

    pub fn set_stopping(&self) {
        // Relaxed: as above.
        self.phase.store(STOPPING, Ordering::Relaxed);
    }

    pub fn name(&self) -> &'static str {
        // Relaxed: as above.
        match self.phase.load(Ordering::Relaxed) {
            LOADING => "loading",
            SERVING => "serving",
            STARTING | STARTING_THEN_LOADING => "starting",
            _ => "stopping",
        }
    }

    pub fn is_ready(&self) -> bool {
        // Relaxed: as above.
        self.phase.load(Ordering::Relaxed) == SERVING
    }
}
