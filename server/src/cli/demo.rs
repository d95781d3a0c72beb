//! `holdfast demo`: a node with realistic data, accounts to sign in with, and commands to try.
//!
//! The data is loaded through the partner API; `/readyz` succeeds once it is complete. A second
//! start on the same directory keeps the loaded data.

mod accounts;
mod api_examples;
pub mod background;
mod greeting;
mod illustrations;

use std::net::SocketAddr;
use std::path::Path;
use std::sync::Arc;

use clap::builder::RangedU64ValueParser;
use holdfast_client::{Client, Limits};
use holdfast_demo::load::{self, Clients};
use holdfast_demo::showcase::Showcase;
use holdfast_demo::{Demo, HOTELS_DEFAULT, HOTELS_MAX, HOTELS_MIN, NIGHTS_DEFAULT, Settings};
use holdfast_engine::zone::{DEFAULT as ZONE, Zone};
use holdfast_http::auth::Role;
use holdfast_http::settings::Shares;
use holdfast_http::state::AppState;
use holdfast_marketplace::mail;
use jiff::civil::Date;

use self::accounts::Accounts;
use crate::config::{Config, Flags, LOG_FILTER_DEFAULT};
use crate::limits::SETTLE_LOOK_EVERY;
use crate::serve::{Server, StopSignal};
use crate::telemetry;

const SEED_DEFAULT: u64 = 1;
/// Partners that own the demo's hotels.
const PARTNERS: usize = 4;
/// The subjects, and so the names, of the organisations of the showcase.
const OWNER: &str = "Andaman Pearl Hospitality";
const APPLICANT: &str = "Sino House Company";
/// Guests who make the showcase's bookings side by side.
const VISITORS: usize = 16;
/// Lifetime of the examples' admin token in hours; short, because an admin may do anything.
const ADMIN_TOKEN_HOURS: u64 = 1;
const TOKEN_HOURS: u64 = 12;
/// Lifetime of the tokens that load the data; they are never printed.
const LOADING_TOKEN_S: u64 = 86_400;
/// Nights kept free at the end of a short horizon, because "today" moves on during loading.
const HORIZON_SPARE: u16 = 2;

#[derive(Debug, clap::Args)]
pub struct Args {
    #[command(flatten)]
    flags: Flags,
    /// Number of hotels beside the resort, 10 to 200000
    #[arg(long, value_name = "N", default_value_t = HOTELS_DEFAULT as u64, value_parser = hotels())]
    hotels: u64,
    /// The same seed creates the same data
    #[arg(long, default_value_t = SEED_DEFAULT)]
    seed: u64,
    /// Give the three accounts new passwords, and sign them out
    #[arg(long)]
    new_passwords: bool,
}

/// Accepts a number of hotels.
pub fn hotels() -> RangedU64ValueParser<u64> {
    RangedU64ValueParser::new().range(HOTELS_MIN as u64..=HOTELS_MAX as u64)
}

pub async fn run(args: Args) -> anyhow::Result<()> {
    let mut config = Config::of_process(None, &args.flags)?;
    anyhow::ensure!(
        config.cluster.is_none() && config.transport.tls.is_none(),
        "the demo is one node without TLS: unset HOLDFAST_CLUSTER_… and HOLDFAST_HTTP_TLS_…"
    );
    config.ready_after_load = true;
    config.payments = config.payments.for_demo()?;
    if config.mail.is_none() {
        config.mail = mail::Settings::for_demo()?;
    }
    // A few clients load the data as fast as the node answers.
    config.limits = Shares { strict: config.limits.strict, ..Shares::LOAD };
    // A demo may lie idle for any time.
    config.accept_clock = true;
    // The demo's output is for people, so log only warnings and errors by default.
    let filter = if config.log_filter == LOG_FILTER_DEFAULT {
        "warn,openraft=error"
    } else {
        &config.log_filter
    };
    telemetry::start_logs(config.log_format, filter);
    let mut stop = StopSignal::listen()?;
    let Some(server) = super::start(config, &mut stop).await? else { return Ok(()) };
    tokio::select! {
        filled = fill(&args, &server) => match filled {
            Ok((demo, accounts)) => greeting::print(&server, &demo, &accounts).await?,
            Err(error) => {
                server.shutdown().await;
                return Err(error);
            }
        },
        () = stop.received() => {
            server.shutdown().await;
            return Ok(());
        }
    }
    server.run(&mut stop).await.map(drop)
}

/// Loads what is missing, and provides the accounts.
async fn fill(args: &Args, server: &Server) -> anyhow::Result<(Arc<Demo>, Accounts)> {
    let state = server.state();
    let plan = Plan { seed: args.seed, hotels: args.hotels, visitors: VISITORS, quiet: false };
    let demo = load_missing(state, server.http(), &server.config().data_dir, plan).await?;
    // Last, so that nothing slow lies between making a password and printing it.
    let accounts = accounts::provide(server, args.new_passwords).await?;
    state.readiness.set_loaded();
    Ok((demo, accounts))
}

/// What to load.
#[derive(Clone, Copy)]
struct Plan {
    seed: u64,
    hotels: u64,
    /// Without any, the showcase has no bookings.
    visitors: usize,
    /// Whether the progress is hidden.
    quiet: bool,
}

async fn load_missing(
    state: &AppState,
    http: SocketAddr,
    data_dir: &Path,
    plan: Plan,
) -> anyhow::Result<Arc<Demo>> {
    let horizon = state.reader().settings().map_or(NIGHTS_DEFAULT, |made| made.horizon_nights);
    // After an idle time, the nights on sale need some ticks to catch up.
    let needed = state.now_ms().night().plus(horizon.saturating_sub(HORIZON_SPARE));
    while state.reader().window().is_some_and(|(_, end)| end < needed) {
        tokio::time::sleep(SETTLE_LOOK_EVERY).await;
    }
    let settings = Settings {
        seed: plan.seed,
        hotels: usize::try_from(plan.hotels)?,
        today: today(state)?,
        nights: NIGHTS_DEFAULT.min(horizon.saturating_sub(HORIZON_SPARE)),
    };
    let demo = Arc::new(Demo::new(settings.load_or_store(data_dir)?));
    let clients = clients(state, http, plan.visitors)?;
    load::load(Arc::clone(&demo), &clients, plan.quiet).await?;
    let showcase = Showcase::new(today(state)?, settings.nights);
    load::load_showcase(&showcase, &clients).await?;
    illustrations::add(state, &demo).await?;
    Ok(demo)
}

fn clients(state: &AppState, http: SocketAddr, visitors: usize) -> anyhow::Result<Clients> {
    let client = Client::new(&format!("http://{http}"), Limits::default())?;
    let acting = |role, subject: &str| -> anyhow::Result<Client> {
        Ok(client.with_token(&state.accounts.keys().mint(role, subject, LOADING_TOKEN_S)?)?)
    };
    let partners = (1..=PARTNERS).map(|number| acting(Role::Partner, &partner(number)));
    let guests =
        (1..=visitors).map(|number| acting(Role::Guest, &format!("demo-visitor-{number}")));
    Ok(Clients {
        partners: partners.collect::<anyhow::Result<_>>()?,
        admin: acting(Role::Admin, "demo-admin")?,
        owner: acting(Role::Partner, OWNER)?,
        applicant: acting(Role::Partner, APPLICANT)?,
        guests: guests.collect::<anyhow::Result<_>>()?,
    })
}

/// The subject of the n-th demo partner, counted from 1.
fn partner(number: usize) -> String {
    format!("demo-partner-{number}")
}

/// The date in Thailand, by log time.
fn today(state: &AppState) -> anyhow::Result<Date> {
    let zone = Zone::find(ZONE).ok_or_else(|| anyhow::anyhow!("unknown time zone {ZONE}"))?;
    Ok(zone.night_at(state.now_ms()).to_string().parse()?)
}
