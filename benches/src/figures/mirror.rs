//! The PostgreSQL mirror: its rates beside logical replication, its lag, and a long backlog.

mod logical;
mod source;

use std::collections::VecDeque;
use std::path::Path;
use std::sync::{Arc, LazyLock};
use std::time::Duration;

use anyhow::{Context, ensure};
use holdfast_mirror::Mirror;
use holdfast_mirror::settings::File;
use holdfast_postgres::Postgres;
use holdfast_replication::feed::Position;
use tokio::task::JoinSet;
use tokio_postgres::{Client, NoTls};

use self::source::Source;
use super::{Scale, http};
use crate::report::{Includes, Latencies, figure, per_s, row, short, title};
use crate::stopwatch::{now, rate};

/// Syncs are on, as by default.
pub const SETTINGS: &str = "-c shared_buffers=1GB -c max_wal_size=4GB -c wal_level=logical";
/// How often bookings arrive, and the position is read.
pub const LOOK: Duration = Duration::from_millis(20);
pub const PATIENCE: Duration = Duration::from_secs(600);

static NO_DOORS: LazyLock<std::collections::BTreeMap<u32, String>> =
    LazyLock::new(Default::default);

pub fn run(scale: Scale, scratch: &Path) -> anyhow::Result<()> {
    title("mirror", Includes::Fsync, &format!(
        "A node, its mirror and PostgreSQL share this machine. Rates: the time to write a prepared feed.
        A booking is three changes (hold, payment, confirmation), each in the audit log, and its rows
        in six more tables. Peer: logical replication of the same rows between two databases, from a
        prepared WAL with one transaction for each change. {SETTINGS}"
    ));
    if holdfast_postgres::installed().is_none() {
        row("mirror", "SKIPPED", "no PostgreSQL on this machine");
        return Ok(());
    }
    http::mirrored::run(scale, scratch)?;
    let (dir, postgres) = (tempfile::tempdir_in(scratch)?, Postgres::start_in(scratch, SETTINGS));
    tokio::runtime::Runtime::new()?.block_on(async {
        let source = Source::open(dir.path(), scale.of(200) as u32).await?;
        let settings = File { url: Some(postgres.url()), ..File::default() }
            .check(dir.path())?
            .context("no URL")?;
        let mirror = Mirror::new(source.node.clone(), settings, "benches", &NO_DOORS);
        let (client, connection) = tokio_postgres::connect(&postgres.url(), NoTls).await?;
        tokio::spawn(connection);
        let mut bench = Bench { source, mirror, client, scale };
        bench.rates(&postgres).await?;
        bench.lag_and_backlog().await?;
        bench.source.node.shutdown().await;
        Ok(())
    })
}

struct Bench {
    source: Source,
    mirror: Arc<Mirror>,
    client: Client,
    scale: Scale,
}

impl Bench {
    async fn rates(&mut self, postgres: &Postgres) -> anyhow::Result<()> {
        let cells = self.source.cells();
        row(
            "first copy, from a snapshot",
            &short(self.drain().await?),
            &format!("{cells} cells and prices"),
        );
        self.source.rewrite_cells().await?;
        let of_cells = rate(cells, self.drain().await?);
        row("inventory changes", &per_s(of_cells), "every cell once, each with its own value");
        let bookings = self.scale.of(40_000) as u64;
        self.source.book(bookings).await?;
        let of_bookings = rate(bookings, self.drain().await?);
        row("bookings", &per_s(of_bookings), "");

        let (running, start) = (self.start(), now());
        ensure!(self.mirror.verify().await?.ok, "the mirror differs from the engine");
        row("verify", &short(start.elapsed()), "equal");
        drop(running);

        let [peer_cells, peer_bookings] = logical::rates(postgres, bookings / 2)?;
        row("logical replication: inventory", &per_s(peer_cells), "");
        row("logical replication: bookings", &per_s(peer_bookings), "");
        figure("inventory changes/s into the mirror", of_cells);
        figure("bookings/s into the mirror", of_bookings);
        figure("inventory: mirror ÷ logical replication", of_cells / peer_cells);
        figure("bookings: mirror ÷ logical replication", of_bookings / peer_bookings);
        Ok(())
    }

    async fn lag_and_backlog(&mut self) -> anyhow::Result<()> {
        let each_s = self.scale.of(2_000) as u64;
        let (lags, _) = self.arrivals(each_s, Duration::from_secs(10)).await?;
        row(&format!("lag at {each_s} bookings/s"), &short(lags.at(0.99)), &lags.summary());
        figure("mirror's lag at 2,000 bookings/s, p99, s", lags.at(0.99).as_secs_f64());

        let backlog = each_s * self.scale.of(600) as u64;
        self.source.book(backlog).await?;
        let (_, time) = self.arrivals(each_s, Duration::ZERO).await?;
        row(
            &format!("backlog of {backlog} bookings"),
            &short(time),
            "while more arrive at that rate",
        );
        figure("ten minutes of them caught up, s", time.as_secs_f64());
        let resyncs = "SELECT resyncs_done FROM holdfast.mirror_position";
        let resyncs: i64 = self.client.query_one(resyncs, &[]).await?.get(0);
        ensure!(resyncs == 1, "the mirror took a snapshot instead of the feed");
        Ok(())
    }

    /// Books at a steady rate for at least this long, and until the lag is below a second. Returns
    /// the lags, from a booking's answer to its row, and the time.
    async fn arrivals(
        &mut self,
        each_s: u64,
        least: Duration,
    ) -> anyhow::Result<(Latencies, Duration)> {
        let (_running, start) = (self.start(), now());
        let (mut booked, mut waiting, mut lags) = (0, VecDeque::new(), Latencies::new());
        loop {
            ensure!(start.elapsed() < PATIENCE, "no end: {:?}", self.mirror.status().await);
            tokio::time::sleep(LOOK).await;
            let due = (start.elapsed().as_secs_f64() * each_s as f64) as u64;
            waiting.push_back((self.source.book(due - booked).await?, now()));
            booked = due;
            let (written, mut lag) = (self.position().await.index, Duration::MAX);
            while let Some((_, answered)) = waiting.pop_front_if(|(index, _)| *index <= written) {
                lag = answered.elapsed();
                lags.record(lag);
            }
            if start.elapsed() >= least && lag < Duration::from_secs(1) {
                return Ok((lags, start.elapsed()));
            }
        }
    }

    /// Runs the mirror until it has the whole feed.
    async fn drain(&self) -> anyhow::Result<Duration> {
        let feed = self.source.node.change_feed();
        feed.flush()?;
        let (newest, _running, start) = (feed.status().newest, self.start(), now());
        while self.position().await < newest {
            ensure!(start.elapsed() < PATIENCE, "no end: {:?}", self.mirror.status().await);
            tokio::time::sleep(LOOK).await;
        }
        Ok(start.elapsed())
    }

    /// The mirror runs until this is dropped.
    fn start(&self) -> JoinSet<()> {
        let mirror = Arc::clone(&self.mirror);
        JoinSet::from_iter([mirror.run()])
    }

    /// At first there is no table.
    async fn position(&self) -> Position {
        let row = self.client.query_one("SELECT position FROM holdfast.mirror_position", &[]).await;
        row.ok().and_then(|row| row.get::<_, &str>(0).parse().ok()).unwrap_or_default()
    }
}
