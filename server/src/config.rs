//! The configuration: documented defaults, overridden by a TOML file, the environment, and flags.
//!
//! A new key needs a field here or in its section, and its lines in `config/reference.toml`. Values
//! are checked before anything is opened, and the result never changes while the process runs.

mod capacity;
pub mod cluster;
pub mod environment;
mod layers;
mod media;
pub mod production;
mod queues;
pub mod reference;
mod sections;

use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::time::Duration;

pub use cluster::Cluster;
use holdfast_api_types::shape::{Shaped, worded};
use holdfast_backup::settings as backup;
pub use holdfast_backup::settings::Backup;
use holdfast_engine::limits::{
    ARCHIVE_DAYS_DEFAULT, ARCHIVE_DAYS_MAX, ARCHIVE_DAYS_MIN, HORIZON_NIGHTS_MAX,
    HORIZON_NIGHTS_MIN,
};
use holdfast_http::settings::transport;
pub use holdfast_http::settings::{Shares, Transport};
use holdfast_marketplace::accounts::oidc::settings as oidc;
use holdfast_marketplace::audit::limits::{AUDIT_BYTES_DEFAULT, AUDIT_BYTES_MIN};
use holdfast_marketplace::capacity::Capacity;
use holdfast_marketplace::mail::settings as mail;
use holdfast_marketplace::policy::AccountRole;
use holdfast_marketplace::privacy::limits::{PURGE_WITHIN_DEFAULT, PURGE_WITHIN_MIN};
use holdfast_replication::limits::{
    CLOCK_GAP_DAYS_DEFAULT, DISK_RESERVE_BYTES_DEFAULT, FEED_BYTES_DEFAULT, FEED_BYTES_MIN,
    LOG_KEPT_ENTRIES_DEFAULT,
};
pub use holdfast_telemetry::settings as telemetry;
pub use layers::{Layers, Setting, Source};
pub use queues::Events;
use sections::{
    FileArchive, FileLog, FileModeration, FilePrivacy, FileQuota, FileSize, FileSnapshots,
    FileWebhooks,
};
use serde::{Deserialize, Serialize};
use toml::Value;

/// Sizes in a configuration file are in MiB.
pub const MIB: u64 = 1024 * 1024;

/// The default data directory.
pub const DATA_DIR_DEFAULT: &str = "data";

/// openraft's `info` messages are of use only to its developers.
pub const LOG_FILTER_DEFAULT: &str = "info,openraft=error";

/// The settings of `serve` and `demo`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Config {
    /// Log, keys, addresses. Default `data`.
    pub data_dir: PathBuf,
    /// Public listener. Default `127.0.0.1:8080`. In a file: `http`, or `address` under `[http]`.
    pub http: SocketAddr,
    /// Operations listener: health, metrics, admin requests. Default `127.0.0.1:9090`. In a file:
    /// `ops`, or `address` under `[ops]`.
    pub ops: SocketAddr,
    /// Nights that can be sold, from today on, 30 to 1,100. Fixed when the data directory is
    /// created. `None` uses the fixed value, or 730 for a new directory.
    pub horizon_nights: Option<u16>,
    /// Days after check-out when a booking leaves memory for the archive on disk, 3 to 1,095.
    /// Default 30. In a file: `after_days` under `[archive]`.
    pub archive_after_days: u16,
    /// Entries kept in the log behind the older of the two kept snapshots, for followers that lag.
    /// A follower that lags by more receives a snapshot. Default 16,384. In a file: `log_kept`
    /// under `[snapshots]`.
    pub log_kept: u64,
    /// How long after an erasure the node's log and snapshots may keep the key; at least a minute.
    /// Default 7 days. In a file: `purge_within` under `[privacy]`.
    pub purge_within: Duration,
    /// The size of the change feed above which the oldest changes are deleted, in MiB; at least 64.
    /// Use the same value on all nodes of a cluster. Default 4,096. In a file: `max_mib` under
    /// `[feed]`.
    pub feed_max_mib: u64,
    /// The same for the audit trail. Default 16,384. In a file: `max_mib` under `[audit]`.
    pub audit_max_mib: u64,
    /// Whether one guest may hold at most a quarter of the available rooms of a room type on a
    /// night (but always one room). Fixed when the data directory is created. `None` uses the fixed
    /// value, or `false` for a new directory.
    pub cell_share: Option<bool>,
    /// Log format. Default: human on a terminal, JSON otherwise.
    pub log_format: LogFormat,
    /// Log filter, in the syntax of `tracing`. Default [`LOG_FILTER_DEFAULT`].
    pub log_filter: String,
    /// Whether `/readyz` waits for [`holdfast_http::readiness::Readiness::set_loaded`] (the demo's
    /// data).
    pub ready_after_load: bool,
    /// Continue with what is left of a log that has lost acknowledged entries. Only a flag sets it,
    /// so that a person decides once, after understanding the loss.
    pub accept_loss: bool,
    /// Start although the machine's clock is far ahead of the log.
    pub accept_clock: bool,
    /// Days by which it may be ahead without that. Default 90.
    pub clock_gap_days: u16,
    /// MiB that must stay free on the disk; with less, the node refuses writes. Default 512.
    pub disk_reserve_mib: u64,
    /// MiB of memory that the node reserves at startup and keeps. Default 0.
    pub memory_reserve_mib: u64,
    /// `None`: a standalone node.
    pub cluster: Option<Cluster>,
    /// `None`: no automatic backups.
    pub backup: Option<Backup>,
    /// `s3://bucket/prefix` for uploaded files; `None`: the nodes' disks. In a file: `[media]`.
    pub media_store: Option<String>,
    pub media_url: Option<String>,
    /// Where events are published. In a file: `[events]`.
    pub events: Events,
    /// The queue that reports files in the inbox. In a file: `queue` under `[imports]`.
    pub imports_queue: Option<String>,
    /// `None`: there is no mirror. In a file: `[mirror]`.
    pub mirror: Option<holdfast_mirror::Settings>,
    /// `None`: no mail is sent. In a file: `[mail]`.
    pub mail: Option<mail::Settings>,
    /// The ways to pay. Default: the mock provider. In a file: `[payments]`.
    pub payments: holdfast_marketplace::payments::settings::Settings,
    /// Whether webhooks may use plain HTTP, and addresses that are not public. Default `false`. In
    /// a file: `allow_private` under `[webhooks]`.
    pub webhooks_allow_private: bool,
    /// Whether new photos and room types of approved hotels wait for an admin. Default `false`. In a
    /// file: `hold_back` under `[moderation]`.
    pub holds_back_additions: bool,
    /// In a file: `identity.require_second_factor`.
    pub second_factor: Vec<AccountRole>,
    /// In a file: `identity.first_admin`.
    pub first_admin: Option<String>,
    /// The values to which the leader raises capacities. In a file: `[capacity]`.
    pub capacities: Vec<(Capacity, u32)>,
    /// `None`: there are no pages. In a file: `[pages]`.
    pub pages: Option<holdfast_web::Settings>,
    /// `None`: no traces are exported. In a file: `[telemetry]`.
    pub traces: Option<telemetry::Traces>,
    /// How the listeners treat clients and proxies. In a file: `[http]`.
    pub transport: Transport,
    /// How much one principal may use. In a file: `[limits]`.
    pub limits: Shares,
    /// The external issuer; `None`: the embedded identity. In a file: `[identity]`.
    pub oidc: Option<oidc::Settings>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize, clap::ValueEnum)]
#[serde(rename_all = "snake_case")]
pub enum LogFormat {
    #[default]
    Auto,
    Human,
    Json,
}

impl Default for Config {
    fn default() -> Self {
        Self::of_file(File::default(), Path::new("")).expect("an empty file has nothing to refuse")
    }
}

/// The keys of a configuration file; all are optional.
#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct File {
    data_dir: Option<PathBuf>,
    http: transport::Http,
    ops: transport::Ops,
    horizon_nights: Option<u16>,
    clock_gap_days: Option<u16>,
    disk_reserve_mib: Option<u64>,
    memory_reserve_mib: Option<u64>,
    quota: FileQuota,
    log: FileLog,
    archive: FileArchive,
    snapshots: FileSnapshots,
    privacy: FilePrivacy,
    feed: FileSize,
    audit: FileSize,
    telemetry: telemetry::File,
    limits: Shares,
    identity: oidc::File,
    media: media::File,
    events: Events,
    imports: queues::FileImports,
    mirror: holdfast_mirror::settings::File,
    webhooks: FileWebhooks,
    moderation: FileModeration,
    capacity: capacity::File,
    mail: mail::File,
    payments: holdfast_marketplace::payments::settings::File,
    pages: holdfast_web::settings::File,
    cluster: Option<cluster::File>,
    backup: Option<backup::File>,
}

/// Command-line flags; they override the file and the environment.
#[derive(Debug, Clone, Default, clap::Args)]
pub struct Flags {
    /// Directory of the log, the keys and the addresses [default: data]
    #[arg(long, value_name = "DIR")]
    pub data_dir: Option<PathBuf>,
    /// Public address [default: 127.0.0.1:8080]; port 0 picks a free port
    #[arg(long, value_name = "ADDR")]
    pub http: Option<SocketAddr>,
    /// Address for operators [default: 127.0.0.1:9090]; port 0 picks a free port
    #[arg(long, value_name = "ADDR")]
    pub ops: Option<SocketAddr>,
    /// Nights that can be sold, from today on, 30 to 1100 [default: 730]
    #[arg(long, value_name = "NIGHTS")]
    pub horizon: Option<u16>,
    /// Log format [default: human on a terminal, JSON otherwise]
    #[arg(long, value_enum, value_name = "FORMAT")]
    pub log_format: Option<LogFormat>,
}

impl Flags {
    /// Each flag that was given, with its key and its value.
    fn given(&self) -> Vec<(&'static str, &'static str, Result<Value, toml::ser::Error>)> {
        let all = [
            ("--data-dir", "data_dir", self.data_dir.as_ref().map(Value::try_from)),
            ("--http", "http.address", self.http.map(Value::try_from)),
            ("--ops", "ops.address", self.ops.map(Value::try_from)),
            ("--horizon", "horizon_nights", self.horizon.map(Value::try_from)),
            ("--log-format", "log.format", self.log_format.map(Value::try_from)),
        ];
        all.into_iter().filter_map(|(flag, key, value)| Some((flag, key, value?))).collect()
    }
}

/// Why a configuration cannot be used. A text that begins with its key gets that key's source.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("cannot read {path}: {source}")]
    Read { path: PathBuf, source: std::io::Error },
    #[error("{at}: {message}")]
    Given { at: Source, message: String },
    #[error("`{key}` {fault}")]
    Shape { key: String, fault: String },
    #[error("horizon_nights is {found}; it must be {HORIZON_NIGHTS_MIN} to {HORIZON_NIGHTS_MAX}")]
    Horizon { found: u16 },
    #[error("archive.after_days is {found}; it must be {ARCHIVE_DAYS_MIN} to {ARCHIVE_DAYS_MAX}")]
    ArchiveDays { found: u16 },
    #[error(
        "privacy.purge_within is `{found}`; it must be a number and a unit, such as 12h or 7d, and \
         at least 1m"
    )]
    PurgeWithin { found: String },
    #[error(transparent)]
    Capacity(#[from] capacity::Error),
    #[error("feed.max_mib is {found}; it must be at least {}", FEED_BYTES_MIN / MIB)]
    FeedMax { found: u64 },
    #[error("audit.max_mib is {found}; it must be at least {}", AUDIT_BYTES_MIN / MIB)]
    AuditMax { found: u64 },
    #[error("log.filter is `{filter}`: {message}")]
    Filter { filter: String, message: String },
    #[error("http and ops both use {address}; give them different ports")]
    SameAddress { address: SocketAddr },
    #[error("ops.tls.address is {address}, which http or ops uses; give it another port")]
    OpsTlsAddress { address: SocketAddr },
    #[error(transparent)]
    Transport(#[from] transport::Error),
    #[error(transparent)]
    Identity(#[from] oidc::Error),
    #[error("identity.client_id needs pages.url, to which the issuer sends people back")]
    ClientWithoutUrl,
    #[error(transparent)]
    Telemetry(#[from] telemetry::Error),
    #[error(transparent)]
    Cluster(#[from] cluster::Error),
    #[error(transparent)]
    Backup(#[from] backup::Error),
    #[error(transparent)]
    Mail(#[from] mail::Error),
    #[error(transparent)]
    Payments(#[from] holdfast_marketplace::payments::settings::Error),
    #[error(transparent)]
    Pages(#[from] holdfast_web::settings::Error),
    #[error(transparent)]
    Media(#[from] media::Error),
    #[error(transparent)]
    Queues(#[from] queues::Error),
    #[error(transparent)]
    Mirror(#[from] holdfast_mirror::settings::Error),
}

impl Config {
    /// Merges defaults, `file` and `flags`, and checks the result.
    pub fn load(file: Option<&Path>, flags: &Flags) -> Result<Self, Error> {
        Layers::of_file(file)?.with_flags(flags)?.check()
    }

    /// The same, with the environment between `file` and `flags`.
    pub fn of_process(file: Option<&Path>, flags: &Flags) -> Result<Self, Error> {
        Layers::of_file(file)?.with_environment()?.with_flags(flags)?.check()
    }

    /// Checks merged values; their paths are relative to `beside`.
    pub fn of_table(table: toml::Table, beside: &Path) -> Result<Self, Error> {
        let file = serde_path_to_error::deserialize(Shaped(Value::Table(table)));
        let file = file.map_err(|it| misshapen(it.path().to_string(), it.inner().message()))?;
        let config = Self::of_file(file, beside)?;
        config.check()?;
        Ok(config)
    }

    /// The settings of mail, with the site to which mails link.
    pub fn mail_with_links(&self) -> Option<mail::Settings> {
        let mut mail = self.mail.clone()?;
        // A link is of use only to somebody who can sign in on the pages.
        if self.oidc.as_ref().is_none_or(|oidc| oidc.client.is_some()) {
            let own = mail.is_demo.then(|| self.demo_url());
            mail.site = self.pages.as_ref().and_then(|pages| pages.url.clone().or(own));
        }
        Some(mail)
    }

    /// Where a browser on this machine finds the demo, which has no TLS.
    pub fn demo_url(&self) -> String {
        if self.http.ip().is_unspecified() {
            format!("http://localhost:{}", self.http.port())
        } else {
            format!("http://{}", self.http)
        }
    }

    /// Checks each section, and fills in the defaults.
    fn of_file(file: File, beside: &Path) -> Result<Self, Error> {
        let http = file.http.address.unwrap_or(SocketAddr::from(([127, 0, 0, 1], 8080)));
        let ops = file.ops.address.unwrap_or(SocketAddr::from(([127, 0, 0, 1], 9090)));
        let has_bucket = file.media.has_bucket();
        Ok(Self {
            data_dir: file.data_dir.unwrap_or_else(|| DATA_DIR_DEFAULT.into()),
            http,
            ops,
            transport: file.ops.check(file.http.check(beside)?, ops, beside)?,
            limits: file.limits,
            second_factor: file.identity.require_second_factor.clone(),
            first_admin: file.identity.first_admin.clone(),
            oidc: file.identity.check()?,
            horizon_nights: file.horizon_nights,
            cell_share: file.quota.cell_share,
            log_format: file.log.format.unwrap_or_default(),
            log_filter: file.log.filter.unwrap_or_else(|| LOG_FILTER_DEFAULT.to_owned()),
            archive_after_days: file.archive.after_days.unwrap_or(ARCHIVE_DAYS_DEFAULT),
            log_kept: file.snapshots.log_kept.unwrap_or(LOG_KEPT_ENTRIES_DEFAULT),
            purge_within: purge_within(file.privacy.purge_within)?,
            feed_max_mib: file.feed.max_mib.unwrap_or(FEED_BYTES_DEFAULT / MIB),
            audit_max_mib: file.audit.max_mib.unwrap_or(AUDIT_BYTES_DEFAULT / MIB),
            disk_reserve_mib: file.disk_reserve_mib.unwrap_or(DISK_RESERVE_BYTES_DEFAULT / MIB),
            memory_reserve_mib: file.memory_reserve_mib.unwrap_or(0),
            webhooks_allow_private: file.webhooks.allow_private.unwrap_or(false),
            mail: file.mail.check()?,
            payments: file.payments.check()?,
            pages: file.pages.check()?,
            capacities: file.capacity.check()?,
            holds_back_additions: file.moderation.hold_back.unwrap_or(false),
            media_url: file.media.public_url()?,
            media_store: file.media.check()?,
            mirror: file.mirror.check(beside)?,
            events: file.events.clone().check()?,
            imports_queue: file.imports.check(has_bucket, &file.events)?,
            traces: file.telemetry.check()?,
            cluster: file.cluster.map(|cluster| cluster.check(beside)).transpose()?,
            backup: file.backup.map(backup::File::check).transpose()?,
            ready_after_load: false,
            accept_loss: false,
            accept_clock: false,
            clock_gap_days: file.clock_gap_days.unwrap_or(CLOCK_GAP_DAYS_DEFAULT),
        })
    }

    fn check(&self) -> Result<(), Error> {
        if let Some(found) = self.horizon_nights
            && !(HORIZON_NIGHTS_MIN..=HORIZON_NIGHTS_MAX).contains(&found)
        {
            return Err(Error::Horizon { found });
        }
        if !(ARCHIVE_DAYS_MIN..=ARCHIVE_DAYS_MAX).contains(&self.archive_after_days) {
            return Err(Error::ArchiveDays { found: self.archive_after_days });
        }
        if self.feed_max_mib < FEED_BYTES_MIN / MIB {
            return Err(Error::FeedMax { found: self.feed_max_mib });
        }
        if self.audit_max_mib < AUDIT_BYTES_MIN / MIB {
            return Err(Error::AuditMax { found: self.audit_max_mib });
        }
        if self.oidc.as_ref().is_some_and(|oidc| oidc.client.is_some())
            && self.pages.as_ref().is_some_and(|pages| pages.url.is_none())
        {
            return Err(Error::ClientWithoutUrl);
        }
        if collide(self.http, self.ops) {
            return Err(Error::SameAddress { address: self.http });
        }
        if let Some(address) = self.transport.ops_tls.as_ref().map(|tls| tls.address)
            && (collide(address, self.http) || collide(address, self.ops))
        {
            return Err(Error::OpsTlsAddress { address });
        }
        check_filter(&self.log_filter)
            .map_err(|message| Error::Filter { filter: self.log_filter.clone(), message })
    }
}

/// Whether two listeners would need the same port.
fn collide(one: SocketAddr, other: SocketAddr) -> bool {
    let overlap =
        one.ip() == other.ip() || one.ip().is_unspecified() || other.ip().is_unspecified();
    overlap && one.port() == other.port() && one.port() != 0
}

/// `tracing` takes a misspelt level for the name of a module, and then logs nothing at all.
fn check_filter(filter: &str) -> Result<(), String> {
    tracing_subscriber::EnvFilter::try_new(filter).map_err(|error| error.to_string())?;
    let is_level = |word: &str| word.parse::<tracing::level_filters::LevelFilter>().is_ok();
    match filter.split(',').find(|part| !part.contains('=') && !is_level(part.trim())) {
        Some(part) => Err(format!(
            "`{part}` is not a level such as `info`; for a module, write `{part}=debug`"
        )),
        None => Ok(()),
    }
}

fn purge_within(given: Option<String>) -> Result<Duration, Error> {
    let Some(found) = given else { return Ok(PURGE_WITHIN_DEFAULT) };
    let within = backup::parse_duration(&found).filter(|it| *it >= PURGE_WITHIN_MIN);
    within.ok_or(Error::PurgeWithin { found })
}

/// Words an error of serde, which names a missing key only in its message.
fn misshapen(path: String, message: &str) -> Error {
    let key = match message.strip_prefix("missing field `") {
        Some(field) => format!("{path}.{}", field.trim_end_matches('`')),
        None => path,
    };
    let fault = match message {
        "invalid socket address syntax" => {
            "must be an IP address and a port: 127.0.0.1:8080".into()
        }
        _ => worded(message).unwrap_or_else(|| format!("cannot be used: {message}")),
    };
    Error::Shape { key, fault }
}
