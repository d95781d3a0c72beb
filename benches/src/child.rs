//! Child processes: the server under load, its peer, and their shutdown.
//!
//! The benchmark starts itself again in another role, so that server and client never share a
//! process. Invariant: a child process ends when its value is dropped.

use std::fs::File;
use std::io::{BufRead, BufReader, Write};
use std::net::{SocketAddr, TcpListener};
use std::path::Path;
use std::process::{ChildStdout, Command, ExitCode, Stdio};
use std::time::Duration;

use anyhow::{Context, ensure};
use axum::Router;
use holdfast_replication::{Change, Node};
use holdfast_server::config::{self, Config, Flags, LOG_FILTER_DEFAULT, LogFormat, Shares};
use holdfast_server::serve::{self, StopSignal};
use holdfast_server::{memory, telemetry};

use crate::figures::durable;
use crate::peers::shop;
use crate::stopwatch::now;
use crate::world::World;

const ROLE: &str = "HOLDFAST_BENCH_ROLE";
/// How long a cluster may take to load the world, and how often to check.
const FILLED_WITHIN: Duration = Duration::from_secs(120);
const LOOK: Duration = Duration::from_millis(20);

/// A process that serves HTTP.
pub struct Child {
    process: std::process::Child,
    pub address: SocketAddr,
}

impl Child {
    /// The product on a data directory, started as `holdfast serve` does.
    pub fn server(data_dir: &Path, reserve_mib: u64) -> anyhow::Result<Self> {
        Self::spawn("server", &[&data_dir.display().to_string(), &reserve_mib.to_string()])
    }

    /// The same, sending this share of its requests' spans to a collector.
    pub fn traced(
        data_dir: &Path,
        reserve_mib: u64,
        otlp: &str,
        ratio: f64,
    ) -> anyhow::Result<Self> {
        let (data_dir, reserve_mib) = (data_dir.display().to_string(), reserve_mib.to_string());
        Self::spawn("server", &[&data_dir, &reserve_mib, otlp, &ratio.to_string()])
    }

    /// A member of a cluster, by its configuration file.
    pub fn member(file: &Path) -> anyhow::Result<Self> {
        Self::spawn("member", &[&file.display().to_string()])
    }

    /// The peer of the marketplace, by the file of its hotels and the addresses of its databases.
    pub fn shop(hotels: &Path, postgres: u16, cache: Option<SocketAddr>) -> anyhow::Result<Self> {
        let mut words = vec![hotels.display().to_string(), postgres.to_string()];
        words.extend(cache.map(|address| address.to_string()));
        Self::spawn("shop", &words.iter().map(String::as_str).collect::<Vec<_>>())
    }

    /// A node of a cluster without certificates; its keys are in `keys` beside its directory. If it
    /// gets a learner (id and address), it becomes the leader, loads the world, and is
    /// ready when the learner has it too.
    pub fn node(
        data_dir: &Path,
        (node, listen): (u64, SocketAddr),
        voters: &[SocketAddr],
        learner: Option<(u64, SocketAddr)>,
    ) -> anyhow::Result<Self> {
        let mut words = vec![data_dir.display().to_string(), node.to_string(), listen.to_string()];
        words.push(voters.iter().map(SocketAddr::to_string).collect::<Vec<_>>().join(","));
        if let Some((learner, address)) = learner {
            words.extend([learner.to_string(), address.to_string()]);
        }
        Self::spawn("node", &words.iter().map(String::as_str).collect::<Vec<_>>())
    }

    /// `holdfast demo`, once it is loaded, and what it has printed.
    pub fn demo(data_dir: &Path, hotels: usize) -> anyhow::Result<(Self, String)> {
        let (data_dir, hotels) = (data_dir.display().to_string(), hotels.to_string());
        let ports = ["--http", "127.0.0.1:0", "--ops", "127.0.0.1:0"];
        let arguments = [&["demo", "--data-dir", &data_dir, "--hotels", &hotels], &ports[..]];
        let (process, output) = Self::start("cli", &arguments.concat())?;
        let mut child = Self { process, address: SocketAddr::from(([127, 0, 0, 1], 0)) };
        let lines = output.lines().map_while(Result::ok);
        let said = Vec::from_iter(lines.take_while(|line| !line.contains("Ctrl-C"))).join("\n");
        let address = said.split_once("Open http://").and_then(|(_, rest)| rest.split(' ').next());
        child.address = address.context("the demo did not start")?.parse()?;
        Ok((child, said))
    }

    /// `holdfast serve` of this program, or else of this build. The caller sets the address once the
    /// node has published it.
    pub fn serve(
        program: Option<&Path>,
        config: &Path,
        data_dir: &Path,
        log: &Path,
    ) -> anyhow::Result<Self> {
        let own = std::env::current_exe()?;
        let mut command = Command::new(program.unwrap_or(&own));
        command.envs(program.is_none().then_some((ROLE, "cli")));
        command.args(["serve", "--http", "127.0.0.1:0", "--ops", "127.0.0.1:0"]);
        command.arg("--config").arg(config).arg("--data-dir").arg(data_dir);
        command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(File::create(log)?);
        let process = command.spawn().with_context(|| format!("cannot run {command:?}"))?;
        Ok(Self { process, address: SocketAddr::from(([127, 0, 0, 1], 0)) })
    }

    pub fn is_running(&mut self) -> bool {
        matches!(self.process.try_wait(), Ok(None))
    }

    /// The process's id.
    pub fn id(&self) -> u32 {
        self.process.id()
    }

    fn spawn(role: &str, arguments: &[&str]) -> anyhow::Result<Self> {
        let (process, mut output) = Self::start(role, arguments)?;
        let mut line = String::new();
        output.read_line(&mut line)?;
        let address = line.trim().parse().with_context(|| format!("the {role} did not start"))?;
        Ok(Self { process, address })
    }

    fn start(
        role: &str,
        arguments: &[&str],
    ) -> anyhow::Result<(std::process::Child, BufReader<ChildStdout>)> {
        let mut process = Command::new(std::env::current_exe()?)
            .env(ROLE, role)
            .args(arguments)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::null())
            .spawn()?;
        let stdout = process.stdout.take().context("the child's output is piped")?;
        Ok((process, BufReader::new(stdout)))
    }
}

impl Drop for Child {
    fn drop(&mut self) {
        // A build with counters (`./dev release`) writes them when the process ends by itself.
        if std::env::var_os("LLVM_PROFILE_FILE").is_some() {
            let id = self.process.id().to_string();
            let asked = Command::new("kill").args(["-TERM", &id]).status();
            if asked.is_ok_and(|status| status.success()) {
                let _ = self.process.wait();
                return;
            }
        }
        // Ignore an error: it may already have ended.
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

/// Addresses on loopback for children to listen at.
pub fn free_addresses(count: usize) -> std::io::Result<Vec<SocketAddr>> {
    // Bind all ports before releasing the first.
    let bound = (0..count).map(|_| TcpListener::bind("127.0.0.1:0"));
    let bound = bound.collect::<Result<Vec<_>, _>>()?;
    bound.iter().map(TcpListener::local_addr).collect()
}

/// Runs the role for which this process was started; `false` if a person started it.
#[allow(unsafe_code)] // The allocator's setting.
pub fn run_role() -> anyhow::Result<bool> {
    let Ok(role) = std::env::var(ROLE) else { return Ok(false) };
    if role == "cli" {
        // SAFETY: `main` calls this first, so there is no other thread yet.
        unsafe { holdfast_server::allocator::keep_freed_memory() };
        ensure!(holdfast_server::cli::main() == ExitCode::SUCCESS, "the command failed");
        return Ok(true);
    }
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build()?;
    match (role.as_str(), arguments.as_slice()) {
        ("server", [data_dir, reserve_mib, traces @ ..]) => {
            memory::reserve(reserve_mib.parse()?)?.wait()?;
            runtime.block_on(server(data_dir, traces))?;
        }
        ("node", [data_dir, node, listen, voters, learner @ ..]) => {
            runtime.block_on(one_of(Path::new(data_dir), (node, listen), voters, learner))?;
        }
        ("member", [file]) => runtime.block_on(member(file))?,
        ("shop", [hotels, postgres, cache @ ..]) => runtime.block_on(async {
            let cache = cache.first().map(|address| address.parse()).transpose()?;
            serve_peer(shop::routes(Path::new(hotels), postgres.parse()?, cache).await?).await
        })?,
        (role, arguments) => anyhow::bail!("no role {role} with {arguments:?}"),
    }
    Ok(true)
}

async fn server(data_dir: &str, traces: &[String]) -> anyhow::Result<()> {
    telemetry::start_logs(LogFormat::Json, LOG_FILTER_DEFAULT);
    let any = SocketAddr::from(([127, 0, 0, 1], 0));
    let limits = Shares::LOAD;
    let data_dir = data_dir.into();
    let sample_ratio = traces.get(1).map(|ratio| ratio.parse()).transpose()?;
    let traces = config::telemetry::File { otlp: traces.first().cloned(), sample_ratio }.check()?;
    serves(Config { data_dir, http: any, ops: any, limits, traces, ..Config::default() }).await
}

async fn member(file: &str) -> anyhow::Result<()> {
    telemetry::start_logs(LogFormat::Json, LOG_FILTER_DEFAULT);
    let config = Config::load(Some(Path::new(file)), &Flags::default())?;
    serves(Config { limits: Shares::LOAD, ..config }).await
}

async fn serves(config: Config) -> anyhow::Result<()> {
    let mut stop = StopSignal::listen()?;
    let server = serve::start(config, None).await?;
    announce(server.http())?;
    server.run(&mut stop).await.map(drop)
}

async fn one_of(
    data_dir: &Path,
    (node, listen): (&str, &str),
    voters: &str,
    learner: &[String],
) -> anyhow::Result<()> {
    telemetry::start_logs(LogFormat::Json, LOG_FILTER_DEFAULT);
    let any = SocketAddr::from(([127, 0, 0, 1], 0));
    let cluster = config::Cluster {
        id: 1,
        node: node.parse()?,
        listen: listen.parse()?,
        voters: (1..).zip(voters.split(',').map(str::to_owned)).collect(),
        keys: Some(data_dir.with_file_name("keys")),
        ..config::Cluster::default()
    };
    let (cluster, limits) = (Some(cluster), Shares::LOAD);
    let config = Config {
        data_dir: data_dir.into(),
        http: any,
        ops: any,
        cluster,
        limits,
        ..Config::default()
    };
    let mut stop = StopSignal::listen()?;
    let server = serve::start(config, None).await?;
    if let [learner, address] = learner {
        fill(server.state().node(), (learner.parse()?, address)).await?;
    }
    announce(server.http())?;
    server.run(&mut stop).await.map(drop)
}

/// Becomes the leader, loads the world into the log, and waits until another node has all of it.
/// That node is added as a learner unless it is a member.
async fn fill(node: &Node, (learner, address): (u64, &str)) -> anyhow::Result<()> {
    let give_up = now() + FILLED_WITHIN;
    let wait = async |what: &str| {
        ensure!(now() < give_up, "never: {what}");
        tokio::time::sleep(LOOK).await;
        anyhow::Ok(())
    };
    let me = node.status().node;
    while !(node.leads() && node.reader().settings().is_some()) {
        wait("it leads").await?;
        if node.status().leader.is_some_and(|leader| leader != me) {
            // Refused during elections, so try again.
            let _ = node.membership().change(Change::Transfer { to: Some(me) }).await;
        }
    }
    let first = durable::tomorrow(node.now_ms());
    durable::load(node, World::served(first)).await?;
    if node.membership().list().await.iter().all(|member| member.node != learner) {
        let added = Change::AddLearner { node: learner, address: address.to_owned() };
        node.membership().change(added).await?;
    }
    let wanted = node.status().applied;
    let has = async || {
        node.membership().list().await.iter().any(|it| it.node == learner && it.matched >= wanted)
    };
    while !has().await {
        wait("the learner has all").await?;
    }
    Ok(())
}

async fn serve_peer(router: Router) -> anyhow::Result<()> {
    let socket = tokio::net::TcpListener::bind("127.0.0.1:0").await?;
    announce(socket.local_addr()?)?;
    let socket = axum::serve::ListenerExt::tap_io(socket, |stream| {
        // If the connection is already lost, the client will notice.
        let _ = stream.set_nodelay(true);
    });
    Ok(axum::serve(socket, router).await?)
}

fn announce(address: SocketAddr) -> std::io::Result<()> {
    let mut out = std::io::stdout().lock();
    writeln!(out, "{address}")?;
    out.flush()
}
