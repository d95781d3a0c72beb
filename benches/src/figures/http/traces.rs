//! What traces cost: the server's processor time per hold, with a sample of them and without any.

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use anyhow::ensure;
use axum::Router;
use axum::body::Bytes;
use axum::routing::post;
use tokio::runtime::Runtime;

use super::{Door, Load, reserve_mib};
use crate::child::Child;
use crate::cpu_time::CpuTime;
use crate::figures::Scale;
use crate::report::{Includes, figure, medians, row, title};

const RATIO: f64 = 0.01;
/// Short turns, so that both servers meet the same changes in the machine's speed.
const TURN: Duration = Duration::from_secs(1);

pub fn run(scale: Scale, scratch: &Path) -> anyhow::Result<()> {
    title(
        "traces",
        Includes::Http,
        "Single holds on two servers that take turns: one without `[telemetry]`, and one that
         sends 1 % of its requests to a collector. Processor time of the whole server, the export
         included. Each round has new servers.",
    );
    let runtime = Runtime::new()?;
    let (otlp, spans) = runtime.block_on(collector())?;
    let mut rounds = Vec::new();
    for round in scale.rounds() {
        let reserve = reserve_mib(scale);
        let doors = [
            Door::open(scratch, reserve)?,
            Door::served_by(scratch, |dir| Child::traced(dir, reserve, &otlp, RATIO))?,
        ];
        // Over all turns, because the export of one turn's spans reaches into the next.
        let before = doors.each_ref().map(|door| CpuTime::of(door.server.id()));
        let (load, mut holds) = (Load { time: TURN, ..Load::holds(scale) }, [0; 2]);
        for at in [0, 1, 1, 0].repeat(if scale.quick { 1 } else { 6 }) {
            holds[at] += load.run(&doors[at].server, &doors[at].place())?.done.latencies.count();
        }
        let [none, traced] = [0, 1]
            .map(|at| CpuTime::of(doors[at].server.id()).since(&before[at]).each_us(holds[at]));
        // Relaxed: an independent counter.
        let received = spans.swap(0, Ordering::Relaxed);
        ensure!(received > 0, "the collector received no span of {} holds", holds[1]);
        row(&format!("round {round}: no traces"), &format!("{none:.2} µs"), "");
        let more = (traced / none - 1.0) * 100.0;
        let remark = format!("{more:+.1} %; {received} spans of {} holds", holds[1]);
        row(&format!("round {round}: 1 % traced"), &format!("{traced:.2} µs"), &remark);
        rounds.push([traced / none]);
    }
    let [ratio] = medians(&rounds);
    figure("time per hold with 1 % traced ÷ with none", ratio);
    Ok(())
}

/// Its URL, and the number of spans of holds that it has received.
async fn collector() -> anyhow::Result<(String, Arc<AtomicU64>)> {
    let spans = Arc::new(AtomicU64::new(0));
    let counted = Arc::clone(&spans);
    let receive = async move |body: Bytes| {
        let names = memchr::memmem::find_iter(&body, "POST /v1/holds").count();
        // Relaxed: an independent counter.
        counted.fetch_add(names as u64, Ordering::Relaxed);
    };
    let socket = tokio::net::TcpListener::bind("127.0.0.1:0").await?;
    let url = format!("http://{}", socket.local_addr()?);
    tokio::spawn(
        axum::serve(socket, Router::new().route("/v1/traces", post(receive))).into_future(),
    );
    Ok((url, spans))
}
