//! The validated configuration of the listeners.

pub mod shares;
pub mod transport;

pub use self::shares::Shares;
pub use self::transport::Transport;

/// What the middleware, handlers and pages read of the configuration.
#[derive(Debug, Clone)]
pub struct Settings {
    /// Contains the outbox and the current signing key.
    pub data_dir: std::path::PathBuf,
    pub transport: Transport,
    /// Where guests fetch photos; `None`: from the nodes.
    pub media_url: Option<String>,
    /// `None`: only mails about accounts are written, as files.
    pub mail: Option<holdfast_marketplace::mail::Settings>,
}
