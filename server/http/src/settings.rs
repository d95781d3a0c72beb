//! The validated configuration of the listeners.

pub mod shares;
pub mod transport;

pub use self::shares::Shares;
pub use self::transport::Transport;

/// The settings of the HTTP layer.
#[derive(Debug, Clone, Default)]
pub struct Settings {
    /// Contains the outbox and the current signing key.
    pub data_dir: std::path::PathBuf,
    pub transport: Transport,
    pub limits: Shares,
    /// The connections that the public listener takes.
    pub connections_max: usize,
    /// The external issuer, if there is one.
    pub oidc: Option<holdfast_marketplace::accounts::oidc::Settings>,
    /// The object store for uploaded files; `None`: the data directories of the nodes.
    pub media: Option<holdfast_blobs::Store>,
    /// Where guests fetch photos; `None`: from the nodes.
    pub media_url: Option<String>,
    /// `None`: there is no mirror.
    pub mirror: Option<holdfast_mirror::Settings>,
    /// `None`: only mails about accounts are written, as files.
    pub mail: Option<holdfast_marketplace::mail::Settings>,
    pub payments: holdfast_marketplace::payments::settings::Settings,
    /// Whether webhooks may use plain HTTP, and addresses that are not public.
    pub webhooks_allow_private: bool,
    /// The default place of backups; `None` if none is configured.
    pub backup_to: Option<String>,
    /// Whether `/readyz` waits for [`crate::readiness::Readiness::set_loaded`] (the demo's data).
    pub ready_after_load: bool,
}
