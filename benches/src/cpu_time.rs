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
    /// The kernel's part of it.
    system: Duration,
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
            for (name, [user, system]) in tasks.filter_map(|task| read(&task.path())) {
                *used.threads.entry(name).or_default() += user + system;
            }
            let (_, [user, system]) = read(&process).unwrap_or_default();
            used.total += user + system;
            used.system += system;
        }
        used
    }

    pub fn total(&self) -> Duration {
        self.total
    }

    pub fn since(mut self, before: &Self) -> Self {
        self.total = self.total.saturating_sub(before.total);
        self.system = self.system.saturating_sub(before.system);
        for (name, time) in &mut self.threads {
            *time = time.saturating_sub(before.threads.get(name).copied().unwrap_or_default());
        }
        self
    }

    /// Microseconds for each of `requests`.
    pub fn each_us(&self, requests: u64) -> f64 {
        each_us(self.total, requests)
    }

    /// `31.0 µs (door 22.1, raft 5.2, …; of all, kernel 9.0)`, without threads that did next to nothing.
    pub fn each(&self, requests: u64) -> String {
        let busy = self.threads.iter().filter(|(_, time)| **time * 100 > self.total);
        let parts = busy.map(|(name, time)| {
            format!("{} {:.1}", name.trim_start_matches("holdfast-"), each_us(*time, requests))
        });
        let parts = parts.collect::<Vec<_>>().join(", ");
        let kernel = each_us(self.system, requests);
        format!("{:.1} µs ({parts}; of all, kernel {kernel:.1})", self.each_us(requests))
    }
}

fn each_us(time: Duration, requests: u64) -> f64 {
    time.as_secs_f64() * 1e6 / requests.max(1) as f64
}

/// The name of a process or a thread, and its user and system time.
fn read(dir: &Path) -> Option<(String, [Duration; 2])> {
    let text = fs::read_to_string(dir.join("stat")).ok()?;
    let (name, rest) = text.split_once('(')?.1.rsplit_once(") ")?;
    // Fields 14 and 15 of proc_pid_stat(5), in ticks of 10 ms.
    let mut fields = rest.split(' ').skip(11);
    let mut next = || Some(Duration::from_millis(fields.next()?.parse::<u64>().ok()? * 10));
    Some((name.to_owned(), [next()?, next()?]))
}
