//! The mirror through a real PgBouncer.

use std::fs;
use std::net::TcpStream;
use std::os::unix::fs::MetadataExt;
use std::path::PathBuf;
use std::process::{Child, Command};

use holdfast_testkit::nodes::{free_ports, until};
use holdfast_testkit::postgres::Postgres;

use super::rig::{Rig, section};

/// Offers the database as `by_session` and as `by_transaction`.
struct PgBouncer {
    process: Child,
    port: u16,
    log: PathBuf,
}

impl PgBouncer {
    async fn start(postgres: &Postgres) -> Self {
        let port = free_ports(1)[0].port();
        let server =
            format!("host=127.0.0.1 port={} dbname=holdfast user=holdfast", postgres.port());
        let settings = format!(
            "[databases]\nby_session = {server} pool_mode=session\n\
             by_transaction = {server} pool_mode=transaction\n\
             [pgbouncer]\nlisten_addr = 127.0.0.1\nlisten_port = {port}\n\
             unix_socket_dir =\nauth_type = any\n"
        );
        let file = postgres.dir().join("pgbouncer.ini");
        fs::write(&file, settings).unwrap();
        let mut command = Command::new("pgbouncer");
        // It refuses to run as root.
        if file.metadata().unwrap().uid() == 0 {
            command.args(["-u", "nobody"]);
        }
        let log = postgres.dir().join("pgbouncer.log");
        let process = command.arg(file).stderr(fs::File::create(&log).unwrap()).spawn();
        let process = process.expect("PgBouncer is not installed; `./dev ci` installs it");
        let pooler = Self { process, port, log };
        until("PgBouncer listens", async || TcpStream::connect(("127.0.0.1", port)).is_ok()).await;
        pooler
    }

    /// How many clients have connected so far.
    fn clients(&self) -> usize {
        fs::read_to_string(&self.log).unwrap().matches("login attempt").count()
    }

    fn url(&self, database: &str) -> String {
        format!("postgres://holdfast@127.0.0.1:{}/{database}", self.port)
    }
}

impl Drop for PgBouncer {
    fn drop(&mut self) {
        // It may have ended already.
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "ci: needs PostgreSQL"]
async fn transaction_mode_is_named_and_session_mode_works() {
    let mut rig = Rig::empty(22).await;
    rig.found().await;
    let pooler = PgBouncer::start(&rig.postgres).await;
    rig.resume_with(section(&pooler.url("by_transaction")));
    // Until the runner has a verdict, a status uses the pool too, and may hide it from the check.
    // An attempt connects at most twice.
    until("the runner tries again", async || pooler.clients() > 2).await;
    until("the status names the pooler", async || {
        let status = rig.mirror.status().await.unwrap();
        status.state == "failing" && status.error.unwrap().contains("a pooler in transaction mode")
    })
    .await;

    rig.pause().await;
    rig.resume_with(section(&pooler.url("by_session")));
    rig.sees("SELECT schema_version > 0 FROM mirror_position").await;
    rig.traffic_at_once(100).await;
    rig.is_equal().await;
    rig.stop().await;
}
