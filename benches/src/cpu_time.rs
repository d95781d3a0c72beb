//! The processor time of another process, by the names of its threads, from `/proc`.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::time::Duration;

/// User and system time.
#[derive(Debug, Default)]
pub struct CpuTime {
    /// Includes threads that have ended.
    total: Duration,
    threads: BTreeMap<String, Duration>,
}

impl CpuTime {
    /// What this process has used so far.
    pub fn of(process: u32) -> Self {
        Self::of_all(&[process])
    }

    pub fn of_all(processes: &[u32]) -> Self {
        let mut used = Self::default();
        for process in processes {
            let process = Path::new("/proc").join(process.to_string());
            let tasks = fs::read_dir(process.join("task")).into_iter().flatten().flatten();
            for (name, time) in tasks.filter_map(|task| read(&task.path())) {
                *used.threads.entry(name).or_default() += time;
            }
            used.total += read(&process).unwrap_or_default().1;
        }
        used
    }

    pub fn total(&self) -> Duration {
        self.total
    }

    pub fn since(mut self, before: &Self) -> Self {
        self.total = self.total.saturating_sub(before.total);
        for (name, time) in &mut self.threads {
            *time = time.saturating_sub(before.threads.get(name).copied().unwrap_or_default());
        }
        self
    }

    /// Microseconds for each of `requests`.
    pub fn each_us(&self, requests: u64) -> f64 {
        each_us(self.total, requests)
    }

    /// `31.0 µs (door 22.1, raft 5.2, …)`, without threads that did next to nothing.
    pub fn each(&self, requests: u64) -> String {
        let busy = self.threads.iter().filter(|(_, time)| **time * 100 > self.total);
        let parts = busy.map(|(name, time)| {
            format!("{} {:.1}", name.trim_start_matches("holdfast-"), each_us(*time, requests))
        });
        format!("{:.1} µs ({})", self.each_us(requests), parts.collect::<Vec<_>>().join(", "))
    }
}

fn each_us(time: Duration, requests: u64) -> f64 {
    time.as_secs_f64() * 1e6 / requests.max(1) as f64
}

/// The name and the time of a process or a thread.
fn read(dir: &Path) -> Option<(String, Duration)> {
    let text = fs::read_to_string(dir.join("stat")).ok()?;
    let (name, rest) = text.split_once('(')?.1.rsplit_once(") ")?;
    // Fields 14 and 15 of proc_pid_stat(5), in ticks of 10 ms.
    let ticks = rest.split(' ').skip(11).take(2).filter_map(|field| field.parse::<u64>().ok());
    Some((name.to_owned(), Duration::from_millis(ticks.sum::<u64>() * 10)))
}
