//! What all handlers of a node share.

use std::ops::Deref;
use std::sync::Arc;

use holdfast_marketplace::Marketplace;
use holdfast_telemetry::Telemetry;
use tokio::runtime::Handle;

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
