//! An ordinary client beside an attack, and how long its answers take.
//!
//! **Invariant:** a probe sends requests until the attack is over, even if the attack panics.

use std::io::Write;
use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::thread;
use std::time::Duration;

use holdfast_server::clock;

use crate::hostile::node::{PATIENCE, wait_until};
use crate::hostile::rows::OPEN;
use crate::hostile::wire::{self, Got};

/// Longest 99th percentile of the answer times. It is generous, because the node is a debug build,
/// and refuses reads for a second or two when other tests keep the machine busy. A node that an
/// attack starves is slower still: compressed line feeds and unread results once delayed others by
/// seven and eight seconds.
const P99_MAX: Duration = Duration::from_secs(5);
/// Sets another limit in milliseconds, for a release build on a quiet machine; `./dev soak hostile`
/// uses 100.
const P99_ASKED: &str = "HOLDFAST_PROBE_P99_MS";
/// Pause between two requests.
const PAUSE: Duration = Duration::from_millis(2);
/// Assumed interval between the requests of other clients.
const OTHERS_EVERY: Duration = Duration::from_millis(10);

/// The answer times beside one kind of attack.
pub struct Probes {
    attack: &'static str,
    took: Vec<Duration>,
}

/// How often the probe has been answered since an attack began.
pub struct Answered(AtomicUsize);

impl Answered {
    /// Whether there are enough answers for a 99th percentile.
    pub fn enough(&self) -> bool {
        // Relaxed: an independent counter.
        self.0.load(Ordering::Relaxed) >= 300
    }

    /// Waits until there are enough, for an attack that continues by itself.
    pub fn wait(&self) {
        wait_until("the probe has been answered often enough", || self.enough());
    }
}

/// Ends the probe when it is dropped, also if the attack panics.
struct Ends<'a>(&'a AtomicBool);

impl Drop for Ends<'_> {
    fn drop(&mut self) {
        // Relaxed: an independent flag.
        self.0.store(true, Ordering::Relaxed);
    }
}

impl Probes {
    pub fn of(attack: &'static str) -> Self {
        Self { attack, took: Vec::new() }
    }

    /// Runs the attack, and sends requests to the node until it is over. Can be called more than
    /// once.
    pub fn beside(&mut self, to: SocketAddr, attack: impl FnOnce(&Answered)) {
        let (over, answered) = (AtomicBool::new(false), Answered(AtomicUsize::new(0)));
        let took = thread::scope(|scope| {
            let probing = scope.spawn(|| ask(to, &over, &answered));
            let ends = Ends(&over);
            attack(&answered);
            drop(ends);
            probing.join().unwrap()
        });
        self.took.extend(took);
    }

    fn p99(&self) -> Duration {
        let mut took = self.took.clone();
        took.sort();
        took[(took.len() * 99).div_ceil(100) - 1]
    }
}

/// Prints the answer times beside each attack, and fails if an attack kept the probe waiting.
pub fn judge(all: &[Probes]) {
    let asked = std::env::var(P99_ASKED).ok().map(|text| text.parse().unwrap());
    let most = asked.map_or(P99_MAX, Duration::from_millis);
    for probes in all {
        let (count, p99) = (probes.took.len(), probes.p99());
        println!("{:>28}: {count:>6} probes, 99 % within {p99:?}", probes.attack);
    }
    let starved: Vec<_> = all.iter().filter(|probes| probes.p99() > most).collect();
    let starved: Vec<_> = starved.iter().map(|probes| (probes.attack, probes.p99())).collect();
    assert!(starved.is_empty(), "probes took longer than {most:?} beside {starved:?}");
}

/// The time of an answer, and the times of other clients that would have asked meanwhile. Without
/// them, one long pause would count as one slow answer among hundreds.
fn waits(took: Duration) -> impl Iterator<Item = Duration> {
    std::iter::successors(Some(took), |wait| wait.checked_sub(OTHERS_EVERY))
}

#[test]
fn one_long_pause_raises_the_99th_percentile() {
    let quick = std::iter::repeat_n(Duration::from_millis(1), 900);
    let took = quick.chain(waits(Duration::from_secs(1))).collect();
    let p99 = Probes { attack: "", took }.p99();
    assert!(p99 > Duration::from_millis(800), "{p99:?}");
}

/// Repeats one request; returns how long each answer took.
fn ask(to: SocketAddr, over: &AtomicBool, answered: &Answered) -> Vec<Duration> {
    let request = format!("GET {OPEN} HTTP/1.1\r\nHost: a.example\r\n\r\n");
    let mut socket = wire::open(to, PATIENCE);
    let mut took = Vec::new();
    // Relaxed: an independent flag. At least one answer is measured.
    while took.is_empty() || !over.load(Ordering::Relaxed) {
        let asked = clock::instant();
        loop {
            match socket.write_all(request.as_bytes()).map(|()| wire::answer(&mut socket)) {
                Ok(Got::Answer(answer)) if answer.status == 200 => break,
                // An overloaded node refuses reads. Retry: the measured time includes the refusals.
                Ok(Got::Answer(answer)) => {
                    assert_eq!(answer.code().as_deref(), Some("engine.busy"));
                }
                Ok(Got::Nothing) => panic!("a probe got no answer in {PATIENCE:?}"),
                // A connection may end between two requests.
                Ok(Got::Closed) | Err(_) => socket = wire::open(to, PATIENCE),
            }
            thread::park_timeout(PAUSE);
        }
        took.extend(waits(asked.elapsed()));
        answered.0.fetch_add(1, Ordering::Relaxed);
        thread::park_timeout(PAUSE);
    }
    took
}
