//! The table of targets: Holdfast's binary beside Redis, Valkey and PostgreSQL.
//!
//! Each group of rows starts its own servers, so it gives the same figures alone as in a whole run.

mod batches;
mod catalogue;
mod flash_sale;
mod follower;
mod holds;
mod lasting;
mod loader;
mod marketplace;
mod node;
mod resync;
mod scale;
mod server;
mod single;

use std::path::{Path, PathBuf};
use std::time::Duration;

use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

use self::catalogue::Size;
use self::server::{Accounts, Server};
use super::{Builds, Scale};
use crate::aims::{self, Aim};
use crate::child::Child;
use crate::http_load::{Done, Maker, Pace, load};
use crate::rounds::Sample;

const FIRST: &str = "Holdfast";
const NO_REDIS: &str = "neither redis-server nor valkey-server is installed";

/// What all groups share.
struct Setup<'a> {
    scale: Scale,
    scratch: &'a Path,
    builds: &'a Builds,
    /// How long `lasting` runs, a rate of `marketplace` must last, or `scale` waits for a mirror.
    minutes: u32,
}

/// Runs one group, or several parts of `marketplace`.
pub fn run(
    names: &[String],
    scale: Scale,
    scratch: &Path,
    builds: &Builds,
    minutes: Option<u32>,
) -> anyhow::Result<()> {
    let files = getrlimit(Resource::Nofile).maximum;
    setrlimit(Resource::Nofile, Rlimit { current: files, maximum: files })?;
    let shown = |path: &PathBuf| path.display().to_string();
    let first = builds.first.as_ref().map_or_else(|| "the benchmark's own build".to_owned(), shown);
    let beside = builds.beside.as_ref().map(|path| format!("; after the bar: {}", shown(path)));
    aims::heading(format!("targets of {first}{}", beside.unwrap_or_default()));
    let name = names[0].as_str();
    let minutes = minutes.unwrap_or(if name == "lasting" { 120 } else { 5 });
    let setup = Setup { scale, scratch, builds, minutes };
    match name {
        "restart" | "scale-hotels" | "scale-bookings" | "scale-reads" => scale::run(&setup, name),
        "targets-single" => single::run(&setup),
        "targets-batches" => batches::holds(&setup),
        "targets-bookings" => batches::bookings(&setup),
        "targets-follower" => follower::run(&setup),
        "targets-mirror" => resync::run(&setup),
        "flash" => flash_sale::run(&setup),
        "lasting" => lasting::run(&setup, minutes),
        _ => marketplace::run(&setup, names),
    }
}

impl Setup<'_> {
    /// The length of one load.
    fn time(&self) -> Duration {
        Duration::from_secs(if self.scale.quick { 2 } else { 10 })
    }

    /// The name of the first build, and of the second if there is one.
    fn names(&self) -> impl Iterator<Item = &'static str> {
        [FIRST].into_iter().chain(self.builds.beside.as_ref().map(|_| "Holdfast 2"))
    }

    /// A new server of the build with this name.
    fn start(
        &self,
        name: &'static str,
        accounts: Option<&Accounts>,
        size: Size,
    ) -> anyhow::Result<Server> {
        let program = if name == FIRST { &self.builds.first } else { &self.builds.beside };
        Server::start(name, program.as_deref(), self.scratch, accounts, size)
    }
}

/// Adds a row to the table with a figure for each build, or with the reason why there is none.
fn compare(aim: Aim, setup: &Setup<'_>, otherwise: &str, figure: &dyn Fn(&str) -> Option<f64>) {
    match setup.names().map(figure).collect::<Option<Vec<_>>>() {
        Some(figures) => aim.compared(&figures),
        None => aim.skipped(otherwise),
    }
}

/// Runs a load in which every request must succeed.
fn measure(
    server: &Child,
    makers: Vec<Maker>,
    pace: Pace,
    time: Duration,
) -> anyhow::Result<Sample> {
    Sample::of(server.id(), || sample(&load(server.address, makers, pace, time)?))
}

/// Fails unless every request has succeeded.
fn sample(done: &Done) -> anyhow::Result<Sample> {
    done.check()?;
    let Done { latencies, time, .. } = done;
    let p99 = Some(latencies.at(0.99));
    Ok(Sample { count: latencies.count(), time: *time, p99, ..Sample::default() })
}

/// A request with a JSON body, and with these lines of headers.
fn post(path: &str, headers: &str, body: &str) -> String {
    format!(
        "POST {path} HTTP/1.1\r\nhost: localhost\r\ncontent-type: application/json\r\n{headers}\
         content-length: {}\r\n\r\n{body}",
        body.len()
    )
}

fn get(path: &str, headers: &str) -> String {
    format!("GET {path} HTTP/1.1\r\nhost: localhost\r\n{headers}\r\n")
}

/// The first text with this name in a JSON reply.
fn text_field<'a>(reply: &'a str, name: &str) -> Option<&'a str> {
    reply.split_once(&format!(r#""{name}":""#))?.1.split('"').next()
}
