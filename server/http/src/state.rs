//! What all handlers of a node share.

use std::ops::Deref;
use std::sync::Arc;

use holdfast_backup::archiver::Source;
use holdfast_backup::keeper::Told;
use holdfast_blobs::Store;
use holdfast_marketplace::Marketplace;
use holdfast_mirror::Mirror;
use holdfast_snapshot::backup::Hash;
use holdfast_telemetry::Telemetry;
use holdfast_telemetry::recorder::Shown;
use tokio::runtime::Handle;
use tokio::sync::Semaphore;
use zeroize::Zeroizing;

use crate::auth::outside::OutsideIssuer;
use crate::bulk_streams::Streams;
use crate::lanes::Lanes;
use crate::rate::Rates;
use crate::readiness::Readiness;
use crate::settings::Settings;

/// Cheap to clone.
#[derive(Clone)]
pub struct AppState(pub Arc<Shared>);

#[allow(unsafe_code, reason = "the compiler would prove this again for every future: ADR 0053")]
const _: () = {
    const fn is_shareable<T: Send + Sync>() {}
    is_shareable::<Arc<Shared>>();
    // SAFETY: its only field is `Send`, as checked above.
    unsafe impl Send for AppState {}
    // SAFETY: its only field is `Sync`, as checked above.
    unsafe impl Sync for AppState {}
};

/// The services, and what the listeners need besides.
pub struct Shared {
    pub marketplace: Marketplace,
    pub settings: Settings,
    pub readiness: Readiness,
    pub rates: Rates,
    pub lanes: Lanes,
    /// The open bulk streams.
    pub streams: Arc<Streams>,
    /// For long work, which would keep the other connections of a request thread waiting.
    pub shared_runtime: Handle,
    /// `None` with the embedded identity.
    pub outside_issuer: Option<Arc<OutsideIssuer>>,
    pub telemetry: Telemetry,
    pub operator_token: Zeroizing<String>,
    pub mirror: Option<Arc<Mirror>>,
    /// Held during a verification of the log.
    pub verifying: Arc<Semaphore>,
    /// Identifies in backups the deployment, and the key that decrypts guests' data.
    pub backed_up_as: (u128, Hash),
    /// The state of the continuous backup.
    pub backup: Arc<Told>,
    /// The readers of the change feed in the metrics.
    pub readers_shown: Shown,
    /// The members in the metrics.
    pub members_shown: Shown,
}

impl Deref for AppState {
    type Target = Shared;

    #[inline]
    fn deref(&self) -> &Shared {
        &self.0
    }
}

impl Deref for Shared {
    type Target = Marketplace;

    #[inline]
    fn deref(&self) -> &Marketplace {
        &self.marketplace
    }
}

impl Shared {
    /// This node's log and state, for a backup in `store`.
    pub fn backup_source(&self, store: Store) -> Source {
        let (cluster, keys) = self.backed_up_as;
        Source {
            place: store,
            node: self.node().clone(),
            audit: Some(self.audit.clone()),
            files: vec![self.photos.clone(), self.imports.clone()],
            cluster,
            keys,
        }
    }
}
