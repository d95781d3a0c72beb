//! PostgreSQL with the usual transaction of a booking system, fsync on.
//!
//! Owns a private cluster in a scratch directory, with a socket there; removed when dropped. For
//! each hold it claims the idempotency key, locks the nights, checks the guest's quota, inserts the
//! hold, and updates the nights: once as statements of a transaction, once as one function call.

use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::ensure;
pub use holdfast_postgres::installed;
use tokio::task::JoinSet;
use tokio_postgres::{Client, NoTls, Statement};

use super::{Peer, Year};
use crate::dice::Dice;
use crate::report::Latencies;
use crate::stopwatch::{now, rate};

/// All data in memory, no checkpoint during a load, and each statement planned once.
pub const SETTINGS: &str = "-c fsync=on -c synchronous_commit=on -c max_connections=100 \
    -c shared_buffers=1GB -c wal_buffers=64MB -c max_wal_size=8GB -c checkpoint_timeout=1h \
    -c jit=off -c random_page_cost=1.1 -c enable_seqscan=off -c plan_cache_mode=force_generic_plan";

/// Pages of `inventory` have room, so that its updates need not touch the index.
const SCHEMA: &str = "
    CREATE TABLE inventory (room_type int, night int, allotment int NOT NULL, held int NOT NULL,
        sold int NOT NULL, price bigint NOT NULL, PRIMARY KEY (room_type, night))
        WITH (fillfactor = 80);
    CREATE TABLE holds (id bigint PRIMARY KEY, guest bigint NOT NULL, room_type int NOT NULL,
        check_in int NOT NULL, check_out int NOT NULL, quantity int NOT NULL, total bigint NOT NULL,
        expires_at timestamptz NOT NULL);
    CREATE INDEX holds_by_expiry ON holds (expires_at);
    CREATE INDEX holds_by_guest ON holds (guest);
    CREATE TABLE idempotency_keys (key bigint PRIMARY KEY, hold bigint NOT NULL,
        made_at timestamptz NOT NULL DEFAULT now());
    CREATE FUNCTION make_hold(k bigint, h bigint, g bigint, r int, f int, t int) RETURNS bool
    LANGUAGE plpgsql AS $$
    DECLARE free int; nights int; total bigint; mine int;
    BEGIN
        INSERT INTO idempotency_keys (key, hold) VALUES (k, h);
        SELECT count(*), min(locked.allotment - locked.held - locked.sold), sum(locked.price)
            INTO nights, free, total
            FROM (SELECT * FROM inventory WHERE room_type = r AND night >= f AND night < t
                  ORDER BY night FOR UPDATE) locked;
        SELECT count(*) INTO mine FROM holds WHERE guest = g AND expires_at > now();
        IF nights < t - f OR free < 1 OR mine >= 10 THEN RETURN false; END IF;
        INSERT INTO holds VALUES (h, g, r, f, t, 1, total, now() + interval '15 minutes');
        UPDATE inventory SET held = held + 1 WHERE room_type = r AND night >= f AND night < t;
        RETURN true;
    END $$;";

/// How a hold is requested.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Way {
    /// BEGIN, four statements, COMMIT, with a round trip each.
    Transaction,
    /// One call of a stored function.
    Function,
}

/// A running cluster.
pub struct Postgres {
    server: holdfast_postgres::Postgres,
    room_types: u32,
    nights: u32,
}

impl Postgres {
    /// Creates and starts a cluster, and loads this many room types with a year of nights.
    pub async fn start(scratch: &Path, room_types: u32, nights: u32) -> anyhow::Result<Self> {
        let server = holdfast_postgres::Postgres::start_in(scratch, SETTINGS);
        let cluster = Self { server, room_types, nights };
        let client = cluster.connect().await?;
        client.batch_execute(SCHEMA).await?;
        client
            .batch_execute(&format!(
                "INSERT INTO inventory SELECT r, n, 400, 0, 0, 100000 + r
                 FROM generate_series(0, {room_types} - 1) r, generate_series(0, {nights} - 1) n;"
            ))
            .await?;
        // These cannot run in the transaction of a statement list.
        for statement in ["VACUUM ANALYZE", "CHECKPOINT"] {
            client.batch_execute(statement).await?;
        }
        Ok(cluster)
    }

    /// `PostgreSQL 15.8` and the like.
    pub async fn version(&self) -> anyhow::Result<String> {
        let row = self.connect().await?.query_one("SHOW server_version", &[]).await?;
        let version: &str = row.get(0);
        Ok(format!("PostgreSQL {}", version.split(' ').next().unwrap_or(version)))
    }

    fn path(&self, name: &str) -> String {
        self.server.dir().join(name).display().to_string()
    }

    async fn connect(&self) -> anyhow::Result<Client> {
        let parameters = format!(
            "host={} port={} user=postgres",
            self.server.dir().display(),
            self.server.port()
        );
        let (client, connection) = tokio_postgres::connect(&parameters, NoTls).await?;
        // It ends with its client, which also reports its error.
        tokio::spawn(connection);
        Ok(client)
    }

    /// Writes a year in one transaction, from a file that the server reads itself.
    pub async fn write(&self, year: Year) -> anyhow::Result<Duration> {
        let (client, file) = (self.connect().await?, self.path("year.tsv"));
        std::fs::write(&file, year.rows().map(|row| row.join("\t") + "\n").collect::<String>())?;
        let start = now();
        client
            .batch_execute(&format!(
                "SET temp_buffers = '256MB';
             CREATE TEMPORARY TABLE staging (room_type int, night int, allotment int, price bigint);
             COPY staging FROM '{file}';
             INSERT INTO inventory SELECT room_type, night, allotment, 0, 0, price FROM staging
             ON CONFLICT (room_type, night)
             DO UPDATE SET allotment = excluded.allotment, price = excluded.price"
            ))
            .await?;
        let time = start.elapsed();
        // Otherwise it would run by itself during the next measurement.
        client.batch_execute("VACUUM ANALYZE inventory").await?;
        Ok(time)
    }

    /// Holds from this many connections, each waiting for its answer before it continues.
    pub async fn load(
        &self,
        way: Way,
        connections: u64,
        time: Duration,
        seed: u64,
    ) -> anyhow::Result<Peer> {
        let mut clients = Vec::new();
        for _ in 0..connections {
            let client = self.connect().await?;
            clients.push(Caller {
                statements: Statements::prepare(&client).await?,
                client,
                room_types: self.room_types,
                nights: self.nights,
            });
        }
        let start = now();
        let until = start + time;
        let mut tasks = JoinSet::new();
        for (nth, caller) in (0u64..).zip(clients) {
            tasks.spawn(caller.run(way, Dice::new(seed * 1_000 + nth), until));
        }
        let mut latencies = Latencies::new();
        while let Some(done) = tasks.join_next().await {
            latencies.add(&done??);
        }
        Ok(Peer { rate: rate(latencies.count(), start.elapsed()), latencies })
    }
}

struct Statements {
    key: Statement,
    lock: Statement,
    quota: Statement,
    hold: Statement,
    update: Statement,
    function: Statement,
}

impl Statements {
    async fn prepare(client: &Client) -> anyhow::Result<Self> {
        Ok(Self {
            key: client.prepare("INSERT INTO idempotency_keys (key, hold) VALUES ($1, $2)").await?,
            lock: client
                .prepare(
                    "SELECT allotment - held - sold, price FROM inventory
                 WHERE room_type = $1 AND night >= $2 AND night < $3 ORDER BY night FOR UPDATE",
                )
                .await?,
            quota: client
                .prepare("SELECT count(*) FROM holds WHERE guest = $1 AND expires_at > now()")
                .await?,
            hold: client
                .prepare(
                    "INSERT INTO holds VALUES ($1, $2, $3, $4, $5, 1, $6, now() + interval '15 minutes')",
                )
                .await?,
            update: client
                .prepare(
                    "UPDATE inventory SET held = held + 1 WHERE room_type = $1 AND night >= $2 AND night < $3",
                )
                .await?,
            function: client.prepare("SELECT make_hold($1, $2, $3, $4, $5, $6)").await?,
        })
    }
}

struct Caller {
    client: Client,
    statements: Statements,
    room_types: u32,
    nights: u32,
}

/// A request in the database's types.
struct Wanted {
    key: i64,
    hold: i64,
    guest: i64,
    room_type: i32,
    from: i32,
    to: i32,
}

impl Caller {
    async fn run(mut self, way: Way, mut dice: Dice, until: Instant) -> anyhow::Result<Latencies> {
        let mut latencies = Latencies::new();
        let mut start = now();
        while start < until {
            let wanted = self.draw(&mut dice);
            let held = match way {
                Way::Transaction => self.transaction(&wanted).await?,
                Way::Function => self.function(&wanted).await?,
            };
            ensure!(held, "a database with room for all refused");
            let end = now();
            latencies.record(end - start);
            start = end;
        }
        Ok(latencies)
    }

    fn draw(&self, dice: &mut Dice) -> Wanted {
        let nights = 1 + dice.below(4);
        let from = dice.below(self.nights - nights);
        Wanted {
            key: dice.next().cast_signed(),
            hold: dice.next().cast_signed(),
            guest: dice.next().cast_signed(),
            room_type: dice.below(self.room_types).cast_signed(),
            from: from.cast_signed(),
            to: (from + nights).cast_signed(),
        }
    }

    async fn transaction(&mut self, wanted: &Wanted) -> anyhow::Result<bool> {
        let Wanted { key, hold, guest, room_type, from, to } = wanted;
        let statements = &self.statements;
        let transaction = self.client.transaction().await?;
        transaction.execute(&statements.key, &[key, hold]).await?;
        let rows = transaction.query(&statements.lock, &[room_type, from, to]).await?;
        let quota: i64 = transaction.query_one(&statements.quota, &[guest]).await?.get(0);
        let free = rows.iter().all(|row| row.get::<_, i32>(0) >= 1);
        if rows.len() < usize::try_from(to - from)? || !free || quota >= 10 {
            transaction.rollback().await?;
            return Ok(false);
        }
        let total: i64 = rows.iter().map(|row| row.get::<_, i64>(1)).sum();
        transaction.execute(&statements.hold, &[hold, guest, room_type, from, to, &total]).await?;
        transaction.execute(&statements.update, &[room_type, from, to]).await?;
        transaction.commit().await?;
        Ok(true)
    }

    async fn function(&self, wanted: &Wanted) -> anyhow::Result<bool> {
        let Wanted { key, hold, guest, room_type, from, to } = wanted;
        let parameters: [&(dyn tokio_postgres::types::ToSql + Sync); 6] =
            [key, hold, guest, room_type, from, to];
        Ok(self.client.query_one(&self.statements.function, &parameters).await?.get(0))
    }
}
