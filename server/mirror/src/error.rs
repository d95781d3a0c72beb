//! Why the mirror cannot be written or checked, in words for operators.

use std::time::Duration;

use holdfast_replication::feed::{ChangeError, FeedError};
use holdfast_replication::{ArchiveError, PemError, ScanError, SnapshotError, SubmitError};
use tokio_postgres::error::SqlState;

use crate::limits::STALL_MAX;

#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("PostgreSQL: {}", causes(.0))]
    Postgres(#[from] tokio_postgres::Error),
    #[error("PostgreSQL: {}; and without TLS: {}", causes(.0), causes(.1))]
    BothAttempts(tokio_postgres::Error, tokio_postgres::Error),
    #[error(
        "PostgreSQL: {}; name the authority of the server's certificate with sslrootcert in \
         mirror.url, or with mirror.authority_pem",
        causes(.0)
    )]
    Untrusted(tokio_postgres::Error),
    #[error("the authority of the server's certificate cannot be used: {0}")]
    Authority(#[from] PemError),
    #[error(
        "mirror.url leads to a pooler in transaction mode, which shares the runner's session with \
         other clients; connect to PostgreSQL directly, or set PgBouncer's pool_mode to session"
    )]
    Pooled,
    #[error("the database is read-only, perhaps a standby; mirror.url must lead to the primary")]
    ReadOnly,
    #[error(
        "PostgreSQL's process {process} holds the mirror's lock, but has committed nothing for \
         {} s or more; see in pg_stat_activity what it waits for",
        STALL_MAX.as_secs()
    )]
    NoProgress { process: i32 },
    #[error("PostgreSQL did not finish within {} s; check its load and its locks", .0.as_secs())]
    Slow(Duration),
    #[error("TLS cannot be set up: {0}")]
    Tls(#[from] tokio_rustls::rustls::Error),
    #[error("the database has the encoding {0}; use one with UTF8")]
    Encoding(String),
    #[error("the schema cannot be migrated: {}", causes(.0))]
    Migration(#[from] refinery::Error),
    #[error("the schema has migration {0}, which only a later build knows; upgrade this node")]
    SchemaAhead(i64),
    #[error(
        "this node leaves the mirror to the earlier build until every member is upgraded; upgrade, \
         start or remove the other members"
    )]
    Upgrading,
    #[error("column {table}.{column} has type {found} instead of {expected}; change it back")]
    Type { table: &'static str, column: &'static str, found: String, expected: &'static str },
    #[error(
        "the schema mirrors another deployment ({0}); set another mirror.schema, or overwrite it \
         with `holdfast admin mirror resync`"
    )]
    Foreign(String),
    #[error("somebody else has changed mirror_position")]
    Fenced,
    #[error("mirror_position has no valid position; drop the schema, and it is rebuilt")]
    Position,
    #[error("this node is not in touch with a leader")]
    CutOff,
    #[error("the mirror is not being written: {0}")]
    Stalled(String),
    #[error("this node is already verifying the mirror")]
    Verifying,
    #[error("a night was retired during the comparison; repeat it")]
    Retired,
    #[error("the state lacks {0} or cannot read it, which is a bug")]
    Lacking(String),
    #[error(transparent)]
    Feed(#[from] FeedError),
    #[error(transparent)]
    Change(#[from] ChangeError),
    #[error(transparent)]
    Archive(#[from] ArchiveError),
    #[error(transparent)]
    Snapshot(#[from] SnapshotError),
    #[error(transparent)]
    Scan(#[from] ScanError),
    #[error(transparent)]
    Submit(#[from] SubmitError),
    #[error(transparent)]
    Task(#[from] tokio::task::JoinError),
}

impl Error {
    pub(crate) fn of_connecting(error: tokio_postgres::Error) -> Self {
        if causes(&error).contains("UnknownIssuer") { Self::Untrusted(error) } else { error.into() }
    }

    /// The first attempt asked for TLS, and the second did not.
    pub(crate) fn of_both_attempts(
        first: tokio_postgres::Error,
        second: tokio_postgres::Error,
    ) -> Self {
        if causes(&first) == causes(&second) {
            first.into()
        } else {
            Self::BothAttempts(first, second)
        }
    }

    pub(crate) fn is(&self, code: &SqlState) -> bool {
        matches!(self, Self::Postgres(error) if error.code() == Some(code))
    }
}

/// Gives work that waits for PostgreSQL a time limit.
pub(crate) fn within<T>(
    limit: Duration,
    work: impl Future<Output = Result<T, Error>>,
) -> impl Future<Output = Result<T, Error>> {
    let work = Box::pin(work);
    async move { tokio::time::timeout(limit, work).await.map_err(|_| Error::Slow(limit))? }
}

/// One line. It leaves out the server's details, which may quote rows.
fn causes(error: &(dyn std::error::Error + 'static)) -> String {
    let chain = std::iter::successors(Some(error), |error| error.source());
    let all: Vec<_> = chain.map(ToString::to_string).filter(|it| it != "db error").collect();
    all.join(": ").lines().next().unwrap_or_default().to_owned()
}
