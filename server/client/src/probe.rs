//! `holdfast probe`: synthetic traffic for alerts to watch (docs/operating/observability.md).
//!
//! A round is a search, a hold and its release, through the public API. No request is repeated, so
//! the probe sees what a guest would see.
//!
//! **Invariant:** it changes only a hotel of its own organisation whose property type is `test`.

mod hotel;
mod page;
mod tally;

use std::io::Write;
use std::net::SocketAddr;
use std::time::Duration;

use anyhow::{Context, anyhow};
use holdfast_api_types::principal::Role;
use serde_json::Value;
use tokio::net::TcpListener;
use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::watch;
use tokio::time::{MissedTickBehavior, interval, timeout};

use self::hotel::Stay;
use self::tally::Tally;
use crate::limits::PROBE_STEP_MAX;
use crate::server::Server;
use crate::{Client, Error, Reply, Request, clock};

/// The subject of the tokens that the probe signs, and so the name of its organisation.
const SUBJECT: &str = "probe";

/// Makes a token for a role and a subject.
pub type Sign = fn(Role, &str) -> anyhow::Result<String>;

#[derive(Debug, clap::Args)]
pub struct Args {
    #[command(flatten)]
    server: Server,
    /// Create the test hotel unless it exists, print its id for an admin to approve, and exit
    #[arg(long, conflicts_with = "listen")]
    create: bool,
    /// Sign short-lived tokens with $HOLDFAST_CLUSTER_ID and $HOLDFAST_CLUSTER_SIGNING_KEY, and
    /// create and approve the test hotel if necessary
    #[arg(long, conflicts_with_all = ["create", "token", "token_file"])]
    own_tokens: bool,
    /// Print a line of JSON for each round
    #[arg(long, conflicts_with = "create")]
    json: bool,
    /// Keep probing until stopped, and serve the metrics at this address
    #[arg(long, value_name = "ADDRESS")]
    listen: Option<SocketAddr>,
    /// Seconds between two rounds
    #[arg(long, value_name = "N", default_value_t = 60, requires = "listen",
        value_parser = clap::value_parser!(u64).range(1..=3_600))]
    every_s: u64,
}

/// Without `--listen`, runs one round, prints its metrics, and fails if the round did.
pub async fn run(args: Args, sign: Sign) -> anyhow::Result<()> {
    let client = if args.own_tokens {
        args.server.anonymous()?.with_token(&sign(Role::Partner, SUBJECT)?)?
    } else {
        args.server.client()?
    };
    if args.create {
        let id = hotel::create(&client).await.context("cannot create the test hotel")?;
        return Ok(writeln!(std::io::stdout(), "{id}")?);
    }
    let sign = args.own_tokens.then_some(sign);
    let mut probe = Probe { client, sign, json: args.json, tally: Tally::default() };
    let Some(address) = args.listen else {
        let result = probe.round().await;
        if !args.json {
            write!(std::io::stdout(), "{}", probe.tally)?;
        }
        return result;
    };
    // The first process of a container ignores signals that it has no handler for.
    let mut terminate = signal(SignalKind::terminate())?;
    let listener = TcpListener::bind(address).await;
    let listener = listener.with_context(|| format!("cannot listen on {address}"))?;
    eprintln!("metrics: http://{}/metrics", listener.local_addr()?);
    let (publish, metrics) = watch::channel(probe.tally.to_string());
    tokio::select! {
        () = probe.repeat(Duration::from_secs(args.every_s), publish) => Ok(()),
        error = page::serve(listener, metrics) => Err(error).context("cannot serve the metrics"),
        _ = terminate.recv() => Ok(()),
        _ = tokio::signal::ctrl_c() => Ok(()),
    }
}

struct Probe {
    client: Client,
    /// With `--own-tokens`.
    sign: Option<Sign>,
    json: bool,
    tally: Tally,
}

impl Probe {
    async fn repeat(&mut self, every: Duration, publish: watch::Sender<String>) {
        let mut rounds = interval(every);
        rounds.set_missed_tick_behavior(MissedTickBehavior::Delay);
        loop {
            rounds.tick().await;
            if let Err(error) = self.round().await
                && !self.json
            {
                // The metrics matter even if nobody reads the log.
                let _ = writeln!(std::io::stderr(), "holdfast: {error:#}");
            }
            publish.send_replace(self.tally.to_string());
        }
    }

    async fn round(&mut self) -> anyhow::Result<()> {
        self.tally.begin();
        let result = self.steps().await;
        self.tally.end(result.is_ok());
        if self.json {
            // The metrics matter even if nobody reads the log.
            let _ = writeln!(std::io::stdout(), "{}", self.tally.line(result.as_ref().err()));
        }
        result
    }

    async fn steps(&mut self) -> anyhow::Result<()> {
        let mut admin = None;
        if let Some(sign) = self.sign {
            self.client = self.client.with_token(&sign(Role::Partner, SUBJECT)?)?;
            // The hotel is missing at first, and may be after a restore.
            if !self.tally.has_just_succeeded() {
                admin = Some(self.client.with_token(&sign(Role::Admin, SUBJECT)?)?);
            }
        }
        let client = &self.client;
        let tally = &mut self.tally;
        let prepare = Box::pin(async {
            if let Some(admin) = &admin {
                hotel::set_up(client, admin).await?;
            }
            Stay::prepare(client).await
        });
        let stay = step(tally, "prepare", prepare).await?;
        step(tally, "search", stay.search(client)).await?;
        let hold = step(tally, "hold", post(client, "/v1/holds", &stay.hold())).await?;
        let release = Request::delete(format!("/v1/holds/{hold}"));
        step(tally, "release", send(client, release)).await.map(drop)
    }
}

async fn step<T>(
    tally: &mut Tally,
    name: &'static str,
    work: impl Future<Output = anyhow::Result<T>>,
) -> anyhow::Result<T> {
    let began = clock::instant();
    let result = timeout(PROBE_STEP_MAX, Box::pin(work)).await;
    tally.step(name, clock::instant() - began);
    let result = result.unwrap_or_else(|_| Err(Error::Timeout(PROBE_STEP_MAX).into()));
    result.with_context(|| format!("the probe failed to {name}"))
}

/// A refusal is an error, with the trace id that `holdfast admin inspect` takes.
async fn send(client: &Client, request: Request) -> anyhow::Result<Reply> {
    let reply = client.send(&request).await?;
    if reply.is_success() {
        return Ok(reply);
    }
    let trace = reply.field("trace_id").map(|id| format!(" (trace {id})"));
    Err(anyhow!("{}{}", reply.refusal(), trace.unwrap_or_default()))
}

/// Returns the id in the reply.
async fn post(client: &Client, path: &str, body: &Value) -> anyhow::Result<String> {
    let request = Request::post(path).key(format!("probe-{}", clock::unique_name())).json(body);
    send(client, request).await?.field("id").context("the reply has no id")
}
