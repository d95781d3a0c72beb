//! The configuration: documented defaults, overridden by a TOML file, overridden by flags.
//!
//! An unknown key is an error that names its line. Values are checked before anything is opened,
//! and the result never changes while the process runs.

mod cluster;
mod media;

use std::fmt;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use holdfast_audit::limits::{AUDIT_BYTES_DEFAULT, AUDIT_BYTES_MIN};
use holdfast_backup::settings as backup;
use holdfast_contract::shape::{Shaped, worded};
use holdfast_engine::limits::{
    ARCHIVE_DAYS_DEFAULT, ARCHIVE_DAYS_MAX, ARCHIVE_DAYS_MIN, HORIZON_NIGHTS_MAX,
    HORIZON_NIGHTS_MIN,
};
use holdfast_http::settings::{Settings, shares, transport};
use holdfast_oidc::settings as oidc;
use holdfast_replication::limits::{
    DISK_RESERVE_BYTES_DEFAULT, FEED_BYTES_DEFAULT, FEED_BYTES_MIN, LOG_KEPT_ENTRIES_DEFAULT,
};
use serde::Deserialize;

pub use cluster::Cluster;
pub use holdfast_backup::settings::Backup;
pub use holdfast_http::settings::{Shares, Transport};
pub use holdfast_telemetry::settings as telemetry;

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
    /// Whether `/readyz` waits for [`holdfast_http::state::Readiness::set_loaded`] (the demo's
    /// data).
    pub ready_after_load: bool,
    /// Continue with what is left of a log that has lost acknowledged entries. Only a flag sets it,
    /// so that a person decides once, after understanding the loss.
    pub accept_loss: bool,
    /// Start although the machine's clock is far ahead of the log.
    pub accept_clock: bool,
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
    /// `None`: no traces are exported. In a file: `[telemetry]`.
    pub traces: Option<telemetry::Traces>,
    /// How the listeners treat clients and proxies. In a file: `[http]`.
    pub transport: Transport,
    /// How much one principal may use. In a file: `[limits]`.
    pub limits: Shares,
    /// The external issuer; `None`: the embedded identity. In a file: `[identity]`.
    pub oidc: Option<oidc::Settings>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Deserialize, clap::ValueEnum)]
#[serde(rename_all = "snake_case")]
pub enum LogFormat {
    #[default]
    Auto,
    Human,
    Json,
}

impl Default for Config {
    fn default() -> Self {
        Self {
            data_dir: PathBuf::from(DATA_DIR_DEFAULT),
            http: SocketAddr::from(([127, 0, 0, 1], 8080)),
            ops: SocketAddr::from(([127, 0, 0, 1], 9090)),
            horizon_nights: None,
            archive_after_days: ARCHIVE_DAYS_DEFAULT,
            log_kept: LOG_KEPT_ENTRIES_DEFAULT,
            feed_max_mib: FEED_BYTES_DEFAULT / MIB,
            audit_max_mib: AUDIT_BYTES_DEFAULT / MIB,
            cell_share: None,
            log_format: LogFormat::Auto,
            log_filter: LOG_FILTER_DEFAULT.to_owned(),
            ready_after_load: false,
            accept_loss: false,
            accept_clock: false,
            disk_reserve_mib: DISK_RESERVE_BYTES_DEFAULT / MIB,
            memory_reserve_mib: 0,
            cluster: None,
            backup: None,
            media_store: None,
            traces: None,
            transport: Transport::default(),
            limits: Shares::default(),
            oidc: None,
        }
    }
}

/// The keys of a configuration file; all are optional.
#[derive(Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    data_dir: Option<PathBuf>,
    http: Option<transport::OrTable<transport::Http>>,
    ops: Option<transport::OrTable<transport::Ops>>,
    horizon_nights: Option<u16>,
    disk_reserve_mib: Option<u64>,
    memory_reserve_mib: Option<u64>,
    #[serde(default)]
    quota: FileQuota,
    #[serde(default)]
    log: FileLog,
    #[serde(default)]
    archive: FileArchive,
    #[serde(default)]
    snapshots: FileSnapshots,
    #[serde(default)]
    feed: FileSize,
    #[serde(default)]
    audit: FileSize,
    #[serde(default)]
    telemetry: telemetry::File,
    #[serde(default)]
    limits: shares::File,
    #[serde(default)]
    identity: oidc::File,
    #[serde(default)]
    media: media::File,
    cluster: Option<cluster::File>,
    backup: Option<backup::File>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
struct FileArchive {
    after_days: Option<u16>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
struct FileSnapshots {
    log_kept: Option<u64>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
struct FileSize {
    max_mib: Option<u64>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
struct FileQuota {
    cell_share: Option<bool>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
struct FileLog {
    format: Option<LogFormat>,
    filter: Option<String>,
}

/// Command-line flags; they override the file.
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

/// Why a configuration cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("cannot read {path}: {source}")]
    Read { path: PathBuf, source: std::io::Error },
    #[error("{path}{at}: {message}")]
    Syntax { path: PathBuf, at: Place, message: String },
    #[error("horizon is {found} nights; it must be {HORIZON_NIGHTS_MIN} to {HORIZON_NIGHTS_MAX}")]
    Horizon { found: u16 },
    #[error("archive.after_days is {found}; it must be {ARCHIVE_DAYS_MIN} to {ARCHIVE_DAYS_MAX}")]
    ArchiveDays { found: u16 },
    #[error("feed.max_mib is {found}; it must be at least {}", FEED_BYTES_MIN / MIB)]
    FeedMax { found: u64 },
    #[error("audit.max_mib is {found}; it must be at least {}", AUDIT_BYTES_MIN / MIB)]
    AuditMax { found: u64 },
    #[error("invalid log filter `{filter}`: {message}")]
    Filter { filter: String, message: String },
    #[error("http and ops both use {address}; give them different ports")]
    SameAddress { address: SocketAddr },
    #[error(transparent)]
    Transport(#[from] transport::Error),
    #[error(transparent)]
    Identity(#[from] oidc::Error),
    #[error(transparent)]
    Telemetry(#[from] telemetry::Error),
    #[error(transparent)]
    Cluster(#[from] cluster::Error),
    #[error(transparent)]
    Backup(#[from] backup::Error),
    #[error(transparent)]
    Media(#[from] media::Error),
}

/// Line and column of an error, if known.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Place(pub Option<(usize, usize)>);

impl fmt::Display for Place {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.0 {
            Some((line, column)) => write!(f, ":{line}:{column}"),
            None => Ok(()),
        }
    }
}

impl Config {
    /// Merges defaults, `file` and `flags`, and checks the result.
    pub fn load(file: Option<&Path>, flags: &Flags) -> Result<Self, Error> {
        let mut config = Self::default();
        if let Some(path) = file {
            config.take_file(parse(path)?, path.parent().unwrap_or(Path::new("")))?;
        }
        config.take_flags(flags);
        config.check()?;
        Ok(config)
    }

    /// The settings of the HTTP listeners, without the object store, which must be opened.
    pub fn doors(&self, connections_max: usize) -> Settings {
        Settings {
            data_dir: self.data_dir.clone(),
            transport: self.transport.clone(),
            limits: self.limits,
            oidc: self.oidc.clone(),
            connections_max,
            media: None,
            backup_to: self.backup.as_ref().map(|backup| backup.to.clone()),
            ready_after_load: self.ready_after_load,
        }
    }

    fn take_file(&mut self, file: File, beside: &Path) -> Result<(), Error> {
        take(&mut self.data_dir, file.data_dir);
        if let Some(transport::OrTable(http)) = file.http {
            take(&mut self.http, http.address);
            self.transport = http.check(beside)?;
        }
        if let Some(transport::OrTable(ops)) = file.ops {
            take(&mut self.ops, ops.address);
            self.transport.ops_hosts = ops.check()?;
        }
        self.limits = file.limits.over(self.limits);
        self.oidc = file.identity.check()?;
        self.horizon_nights = file.horizon_nights.or(self.horizon_nights);
        self.cell_share = file.quota.cell_share.or(self.cell_share);
        take(&mut self.log_format, file.log.format);
        take(&mut self.log_filter, file.log.filter);
        take(&mut self.archive_after_days, file.archive.after_days);
        take(&mut self.log_kept, file.snapshots.log_kept);
        take(&mut self.feed_max_mib, file.feed.max_mib);
        take(&mut self.audit_max_mib, file.audit.max_mib);
        take(&mut self.disk_reserve_mib, file.disk_reserve_mib);
        take(&mut self.memory_reserve_mib, file.memory_reserve_mib);
        self.media_store = file.media.check()?;
        self.traces = file.telemetry.check()?;
        self.cluster = file.cluster.map(|cluster| cluster.check(beside)).transpose()?;
        self.backup = file.backup.map(backup::File::check).transpose()?;
        Ok(())
    }

    fn take_flags(&mut self, flags: &Flags) {
        take(&mut self.data_dir, flags.data_dir.clone());
        take(&mut self.http, flags.http);
        take(&mut self.ops, flags.ops);
        self.horizon_nights = flags.horizon.or(self.horizon_nights);
        take(&mut self.log_format, flags.log_format);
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
        if self.http == self.ops && self.http.port() != 0 {
            return Err(Error::SameAddress { address: self.http });
        }
        if let Err(error) = tracing_subscriber::EnvFilter::try_new(&self.log_filter) {
            return Err(Error::Filter {
                filter: self.log_filter.clone(),
                message: error.to_string(),
            });
        }
        Ok(())
    }
}

fn take<T>(slot: &mut T, given: Option<T>) {
    if let Some(value) = given {
        *slot = value;
    }
}

fn parse(path: &Path) -> Result<File, Error> {
    let text = std::fs::read_to_string(path)
        .map_err(|source| Error::Read { path: path.to_owned(), source })?;
    let read = toml::Deserializer::parse(&text).and_then(|file| File::deserialize(Shaped(file)));
    read.map_err(|error| Error::Syntax {
        path: path.to_owned(),
        at: Place(error.span().map(|span| place(&text, span.start))),
        message: said(error.message()),
    })
}

/// Describes an error for people. serde names the key only in its message, so take it from there.
fn said(message: &str) -> String {
    let Some(words) = worded(message) else { return message.replace('\n', "; ") };
    let named = message.split_once(" field `").and_then(|(_, rest)| rest.split('`').next());
    named.map_or_else(|| words.clone(), |name| format!("`{name}` {words}"))
}

fn place(text: &str, offset: usize) -> (usize, usize) {
    let before = text.get(..offset).unwrap_or(text);
    let line = before.matches('\n').count() + 1;
    let column = before.rsplit('\n').next().map_or(0, |rest| rest.chars().count()) + 1;
    (line, column)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn file(text: &str) -> (tempfile::TempDir, PathBuf) {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("holdfast.toml");
        std::fs::write(&path, text).unwrap();
        (dir, path)
    }

    #[test]
    fn flags_override_the_file_and_the_file_overrides_defaults() {
        let (_dir, path) = file("http = \"127.0.0.1:1000\"\nhorizon_nights = 365\n");
        let flags = Flags { horizon: Some(400), ..Flags::default() };
        let config = Config::load(Some(&path), &flags).unwrap();
        assert_eq!(config.http.port(), 1000);
        assert_eq!(config.horizon_nights, Some(400));
        assert_eq!(config.ops.port(), 9090);
    }

    #[test]
    fn the_file_can_limit_a_guests_share_of_a_cell() {
        assert_eq!(Config::default().cell_share, None);
        let (_dir, path) = file("[quota]\ncell_share = true\n");
        let config = Config::load(Some(&path), &Flags::default()).unwrap();
        assert_eq!(config.cell_share, Some(true));
        let (_dir, path) = file("[quota]\nshare = true\n");
        assert!(Config::load(Some(&path), &Flags::default()).is_err());
    }

    #[test]
    fn the_file_sets_how_much_log_stays_behind_a_snapshot() {
        assert_eq!(Config::default().log_kept, 16_384);
        let (_dir, path) = file("[snapshots]\nlog_kept = 0\n");
        assert_eq!(Config::load(Some(&path), &Flags::default()).unwrap().log_kept, 0);
    }

    #[test]
    fn an_audit_trail_of_64_mib_is_accepted_and_one_of_63_refused() {
        for (mib, good) in [(63, false), (64, true)] {
            let (_dir, path) = file(&format!("[audit]\nmax_mib = {mib}\n"));
            let loaded = Config::load(Some(&path), &Flags::default());
            assert_eq!(loaded.is_ok_and(|it| it.audit_max_mib == mib), good, "{mib}");
        }
    }

    #[test]
    fn a_feed_of_64_mib_is_accepted_and_one_of_63_refused() {
        assert_eq!(Config::default().feed_max_mib, 4_096);
        for (mib, good) in [(63, false), (64, true)] {
            let (_dir, path) = file(&format!("[feed]\nmax_mib = {mib}\n"));
            let loaded = Config::load(Some(&path), &Flags::default());
            assert_eq!(loaded.is_ok_and(|it| it.feed_max_mib == mib), good, "{mib}");
        }
    }

    #[test]
    fn an_unknown_key_is_refused_with_its_line() {
        let (_dir, path) = file("http = \"127.0.0.1:1000\"\n\nhorizon = 365\n");
        let refusal = Config::load(Some(&path), &Flags::default()).unwrap_err().to_string();
        assert!(refusal.contains("holdfast.toml:3:1"), "{refusal}");
        assert!(refusal.contains("horizon"), "{refusal}");
    }

    #[test]
    fn an_invalid_value_is_described_for_people() {
        for (text, wanted) in [
            ("horizon_nights = \"x\"", "must be a whole number from 0 to 65535"),
            ("[quota]\ncell_share = 1", "must be true or false"),
            ("quota = [true]", "must be an object with `cell_share`"),
            ("[log]\nformat = \"xml\"", "must be one of `auto`, `human`, `json`"),
            ("[backup]", "is missing"),
            ("horizon = 1", "`horizon` is unknown; expected one of `data_dir`"),
        ] {
            let (_dir, path) = file(text);
            let refusal = Config::load(Some(&path), &Flags::default()).unwrap_err().to_string();
            assert!(refusal.contains(wanted), "{refusal}");
        }
    }

    #[test]
    fn horizon_is_accepted_at_its_bounds_and_refused_one_past_them() {
        for (nights, good) in [(29, false), (30, true), (1_100, true), (1_101, false)] {
            let flags = Flags { horizon: Some(nights), ..Flags::default() };
            assert_eq!(Config::load(None, &flags).is_ok(), good, "{nights}");
        }
    }

    #[test]
    fn days_before_archiving_are_accepted_at_their_bounds_and_refused_one_past_them() {
        assert_eq!(Config::default().archive_after_days, 30);
        for (days, good) in [(2, false), (3, true), (1_095, true), (1_096, false)] {
            let (_dir, path) = file(&format!("[archive]\nafter_days = {days}\n"));
            let loaded = Config::load(Some(&path), &Flags::default());
            assert_eq!(loaded.is_ok_and(|it| it.archive_after_days == days), good, "{days}");
        }
    }
}
