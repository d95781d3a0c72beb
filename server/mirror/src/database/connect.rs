//! Opens a connection, and finds out whether it has a session of its own that can write.
//!
//! Lock, staging tables and settings all belong to a session. A pooler in transaction mode hands
//! it to other clients between transactions, and keeps it, with the lock, when the runner has left.

use std::error::Error as _;
use std::io;

use tokio::task::JoinSet;
use tokio_postgres::config::SslMode;
use tokio_postgres::{Client, SimpleQueryMessage};

use super::{APPLICATION, Database};
use crate::limits::{LOOK_EVERY, POOLER_PROBE_WAIT_MAX, QUERY_WAIT_MAX, SILENCE_MAX};
use crate::tls::Mode;
use crate::{Error, Mirror};

pub(super) const BACKEND: &str = "SELECT pg_backend_pid()";

/// Dropping the set closes the socket.
pub(super) async fn open(mirror: &Mirror) -> Result<(Client, JoinSet<()>), Error> {
    let mut config = mirror.settings.database.clone();
    config.application_name(format!("{APPLICATION}{}", mirror.node.status().node));
    config.connect_timeout(SILENCE_MAX).tcp_user_timeout(QUERY_WAIT_MAX * 3);
    config.keepalives_idle(SILENCE_MAX).keepalives_interval(LOOK_EVERY);
    let mode = mirror.settings.tls.mode;
    config.ssl_mode(match mode {
        Mode::Disable => SslMode::Disable,
        Mode::Prefer => SslMode::Prefer,
        Mode::VerifyCa | Mode::VerifyFull => SslMode::Require,
    });
    let tls = mirror.settings.tls.connector()?;
    let first = Box::pin(config.connect(tls.clone())).await;
    let (client, connection) = match first {
        Ok(connected) => connected,
        // A server may offer TLS, and yet admit this user only without it.
        Err(first) if mode == Mode::Prefer && !is_timeout(&first) => {
            config.ssl_mode(SslMode::Disable);
            let second = Box::pin(config.connect(tls)).await;
            second.map_err(|second| Error::of_both_attempts(first, second))?
        }
        Err(error) => return Err(Error::of_connecting(error)),
    };
    let mut socket = JoinSet::new();
    // The client reports that the connection has ended.
    socket.spawn(async { drop(connection.await) });
    Ok((client, socket))
}

fn is_timeout(error: &tokio_postgres::Error) -> bool {
    let cause = error.source().and_then(|cause| cause.downcast_ref::<io::Error>());
    cause.is_some_and(|cause| cause.kind() == io::ErrorKind::TimedOut)
}

/// The first value that the statements return. It prepares nothing, so it works through any pooler.
pub(super) async fn first_value(client: &Client, sql: &str) -> Result<String, Error> {
    let messages = client.simple_query(sql).await?;
    let value = messages.iter().find_map(|message| match message {
        SimpleQueryMessage::Row(row) => row.try_get(0_usize).ok().flatten(),
        _ => None,
    });
    Ok(value.unwrap_or_default().to_owned())
}

impl Database {
    /// Lets a second client occupy a session. A pooler in transaction mode gives it ours, or has
    /// given ours to somebody else; either shows in the ids of the server's processes.
    pub async fn check_not_pooled(&self, mirror: &Mirror) -> Result<(), Error> {
        self.check_same_session().await?;
        let second = Box::pin(async {
            let (client, socket) = open(mirror).await?;
            let backend = first_value(&client, &format!("BEGIN; {BACKEND}")).await?;
            Ok::<_, Error>((backend, client, socket))
        });
        // A server, or a pool in session mode, may have no room for a second client.
        let Ok(Ok((backend, client, _socket))) =
            tokio::time::timeout(POOLER_PROBE_WAIT_MAX, second).await
        else {
            return Ok(());
        };
        if backend == self.backend {
            return Err(Error::Pooled);
        }
        self.check_same_session().await?;
        // The probe goes on, even if the second connection has failed.
        let _ = client.batch_execute("ROLLBACK").await;
        // PgBouncer hands out first the session that was freed last.
        self.check_same_session().await
    }

    pub async fn check_same_session(&self) -> Result<(), Error> {
        let backend = first_value(&self.client, BACKEND).await?;
        (backend == self.backend).then_some(()).ok_or(Error::Pooled)
    }

    /// A standby grants the lock too, and its holder would look like a runner to the other nodes.
    pub async fn check_writable(&self) -> Result<(), Error> {
        let read_only = first_value(&self.client, "SHOW transaction_read_only").await?;
        (read_only == "off").then_some(()).ok_or(Error::ReadOnly)
    }
}
