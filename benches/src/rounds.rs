//! Loads that take turns: what each did in a round, and the medians over all rounds.

use std::time::Duration;

use crate::cpu_time::CpuTime;
use crate::dice::IS_TRAINING;
use crate::report::{medians, per_s, row, short};
use crate::stopwatch::{now, rate};

/// A process is idle if it uses at most a tenth of a processor for this long.
const IDLE_FOR: Duration = Duration::from_millis(100);
const IDLE_WITHIN: Duration = Duration::from_secs(60);
/// Linux begins to hand freed memory to a virtual machine's host after two seconds.
const MACHINE_SETTLES_IN: Duration = Duration::from_secs(5);

/// What one load did, and what it cost the server.
#[derive(Default)]
pub struct Sample {
    /// Holds, bookings or hotels.
    pub count: u64,
    pub time: Duration,
    pub p99: Option<Duration>,
    pub cpu: CpuTime,
    /// What it cost this process, if that was measured.
    pub client: Option<CpuTime>,
    /// How long the server stayed busy after its last answer.
    pub afterwards: Duration,
}

impl Sample {
    /// Runs a load against this process. Work that the process puts off is in its processor time,
    /// and is over before the next load begins.
    pub fn of(process: u32, load: impl FnOnce() -> anyhow::Result<Self>) -> anyhow::Result<Self> {
        let (before, own) = (CpuTime::of(process), CpuTime::of(std::process::id()));
        let sample = load()?;
        let client = Some(CpuTime::of(std::process::id()).since(&own));
        let afterwards = until_idle(process);
        Ok(Self { cpu: CpuTime::of(process).since(&before), client, afterwards, ..sample })
    }

    pub fn rate(&self) -> f64 {
        rate(self.count, self.time)
    }
}

/// Waits until a process is idle; returns how long it was busy.
pub fn until_idle(process: u32) -> Duration {
    let start = now();
    loop {
        let busy = start.elapsed();
        let before = CpuTime::of(process);
        std::thread::sleep(IDLE_FOR);
        if CpuTime::of(process).since(&before).total() <= IDLE_FOR / 10 || busy > IDLE_WITHIN {
            return busy;
        }
    }
}

/// Waits until the machine has written and freed what the previous load has left, which would
/// otherwise stall the next server's syncs.
pub fn until_machine_has_settled() {
    rustix::fs::sync();
    if !*IS_TRAINING {
        std::thread::sleep(MACHINE_SETTLES_IN);
    }
}

/// The medians of one load.
#[derive(Debug, Clone, Copy)]
pub struct Median {
    pub rate: f64,
    pub cpu_us: f64,
    pub p99_s: f64,
}

/// The figures of every load and round, by the names of the server and the load.
#[derive(Default)]
pub struct Rounds(Vec<(String, Vec<[f64; 3]>)>);

impl Rounds {
    /// Prints a sample, and keeps its figures.
    pub fn add(&mut self, server: &str, load: &str, sample: &Sample) {
        let name = format!("{server}, {load}");
        let at = self.0.iter().position(|(known, _)| *known == name).unwrap_or_else(|| {
            self.0.push((name.clone(), Vec::new()));
            self.0.len() - 1
        });
        let rounds = &mut self.0[at].1;
        let p99_s = sample.p99.map_or(f64::NAN, |p99| p99.as_secs_f64());
        rounds.push([sample.rate(), sample.cpu.each_us(sample.count), p99_s]);
        let p99 = sample.p99.map_or_else(String::new, |p99| format!("; p99 {}", short(p99)));
        let client = sample.client.as_ref().map(|cpu| cpu.each_us(sample.count));
        let client = client.map_or_else(String::new, |us| format!("; client {us:.1} µs"));
        let remark = format!("server {}{client}{p99}", sample.cpu.each(sample.count));
        row(&format!("round {}: {name}", rounds.len()), &per_s(sample.rate()), &remark);
    }

    /// `None` if that load has not run.
    pub fn median(&self, server: &str, load: &str) -> Option<Median> {
        let name = format!("{server}, {load}");
        let [rate, cpu_us, p99_s] = medians(&self.0.iter().find(|(known, _)| *known == name)?.1);
        Some(Median { rate, cpu_us, p99_s })
    }

    pub fn rate(&self, server: &str, load: &str) -> Option<f64> {
        self.median(server, load).map(|median| median.rate)
    }

    /// The highest rate that one of these servers has for a load.
    pub fn fastest(&self, servers: &[&str], load: &str) -> Option<f64> {
        servers.iter().filter_map(|server| self.rate(server, load)).reduce(f64::max)
    }

    pub fn print_medians(&self) {
        for (name, rounds) in &self.0 {
            let [rate, cpu_us, p99_s] = medians(rounds);
            let p99 = Duration::try_from_secs_f64(p99_s);
            let p99 = p99.map_or_else(|_| String::new(), |p99| format!("; p99 {}", short(p99)));
            row(&format!("median: {name}"), &per_s(rate), &format!("server {cpu_us:.1} µs{p99}"));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_fastest_server_is_chosen_by_its_median_and_a_missing_one_has_no_figure() {
        let mut rounds = Rounds::default();
        for (server, count) in [("a", 900), ("b", 30), ("a", 10), ("b", 50), ("a", 20), ("b", 40)] {
            let sample = Sample { count, time: Duration::from_secs(1), ..Sample::default() };
            rounds.add(server, "holds", &sample);
        }
        assert_eq!(rounds.rate("a", "holds"), Some(20.0));
        assert_eq!(rounds.fastest(&["a", "b", "c"], "holds"), Some(40.0));
        assert_eq!(rounds.fastest(&["a", "b"], "bookings"), None);
    }
}
