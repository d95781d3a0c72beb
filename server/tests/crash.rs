//! Acknowledged writes survive a crash of the real binary. Clients book at full speed, SIGKILL ends
//! the server at a random moment, and after a restart every earlier answer is compared with the
//! state.
//!
//! `HOLDFAST_CRASH_ROUNDS` sets the number of rounds (3, or 6 at full size). `HOLDFAST_CRASH_SEED`
//! repeats the random choices of a run.

mod damage;
mod load;
mod writer;

use holdfast_testkit::soak::sized;
use holdfast_testkit::{hotel, server};
use std::collections::HashMap;
use std::io::Write;
use std::sync::Arc;
use std::time::Duration;

use holdfast_server::client::{Client, Limits, Request};
use hotel::Hotel;
use load::{Fuse, Kind, State, Step, Story};
use rand::rngs::StdRng;
use rand::{Rng, SeedableRng};
use serde_json::Value;
use server::Server;
use tokio::task::JoinSet;
use writer::Written;

/// Connections that book.
const CONNECTIONS: usize = 8;
const NIGHTS: usize = 25;
/// One room type that never fills up, one that fills up over time, one that is always contended,
/// and one whose allotment a bulk stream keeps changing.
const ROOMS: [u32; 4] = [4_000, 300, 6, writer::STARTING];
/// How many room types are booked; the stream writes the next one.
const BOOKED: usize = 3;

fn limits() -> Limits {
    let patience = Duration::from_secs(60);
    // One more for the bulk stream.
    Limits { connections_max: CONNECTIONS + 1, patience, ..Limits::default() }
}

fn from_environment(name: &str) -> Option<u64> {
    std::env::var(name).ok().map(|text| text.parse().unwrap())
}

/// Writes directly to standard error, so that the seed is known even if the run is interrupted.
fn say(text: &str) {
    let _ = writeln!(std::io::stderr(), "{text}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nothing_acknowledged_is_lost_and_nothing_is_done_twice() {
    let rounds = from_environment("HOLDFAST_CRASH_ROUNDS").unwrap_or_else(|| sized(3, 6));
    // In each round, the server is killed after at most this many answers.
    let answers_max: u64 = sized(250, 600);
    let seed = from_environment("HOLDFAST_CRASH_SEED")
        .unwrap_or_else(|| holdfast_server::random::bits() as u64);
    say(&format!("crash: {rounds} rounds, HOLDFAST_CRASH_SEED={seed}"));
    let mut dice = StdRng::seed_from_u64(seed);

    let data = tempfile::tempdir().unwrap();
    let mut server = Server::start(data.path());
    let (partner, admin) = (client(&server, "partner"), client(&server, "admin"));
    let hotel = Arc::new(Hotel::open(&partner, &admin, &ROOMS, NIGHTS).await);

    let mut stories: Vec<Story> = Vec::new();
    let mut last_seq = 0;
    for round in 0..rounds {
        let plan = Round {
            number: round,
            cut: dice.random_range(1..=answers_max),
            seed: dice.random(),
            last_seq,
        };
        let (fresh, written) = book_until_killed(server, &hotel, &plan).await;
        server = Server::start(data.path());
        let partner = client(&server, "partner");
        last_seq = writer::check(&partner, &hotel, BOOKED, written).await;
        let fresh = check_round(&partner, &hotel, fresh).await;
        say(&format!(
            "crash: round {round}: killed after {} answers; {} stories, {} in doubt; {} lines of \
             {} sent were answered: all there",
            plan.cut,
            fresh.stories.len(),
            fresh.in_doubt,
            written.applied - plan.last_seq,
            written.sent - plan.last_seq
        ));
        stories.extend(fresh.stories);
        check_cells(&partner, &hotel, &stories).await;
        release_what_is_held(&partner, &mut stories).await;
        check_cells(&partner, &hotel, &stories).await;
    }
    // Check all stories again after the last crash.
    let partner = client(&server, "partner");
    check_states(&partner, &stories).await;
    assert_eq!(server.stop(), Some(0), "an orderly stop");
}

/// Proves that the checks can fail: they catch a server that is restarted with older files.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[should_panic(expected = "refused with 404")]
async fn a_server_restarted_with_older_files_is_caught() {
    let data = tempfile::tempdir().unwrap();
    let server = Server::start(data.path());
    let (partner, admin) = (client(&server, "partner"), client(&server, "admin"));
    let hotel = Arc::new(Hotel::open(&partner, &admin, &ROOMS, NIGHTS).await);
    assert_eq!(server.stop(), Some(0));
    let earlier = tempfile::tempdir().unwrap();
    damage::copy_folder(data.path(), earlier.path());

    let round = Round { number: 0, cut: 100, seed: 1, last_seq: 0 };
    let (stories, _) = book_until_killed(Server::start(data.path()), &hotel, &round).await;
    let server = Server::start(earlier.path());
    check_states(&client(&server, "partner"), &stories).await;
}

fn client(server: &Server, role: &str) -> Client {
    server.client(role, &format!("crash-{role}"), limits())
}

struct Round {
    number: u64,
    /// The server is killed after this many answers to guests.
    cut: u64,
    seed: u64,
    last_seq: u64,
}

async fn book_until_killed(
    server: Server,
    hotel: &Arc<Hotel>,
    round: &Round,
) -> (Vec<Story>, Written) {
    let fuse = Fuse::new(round.cut);
    let partner = client(&server, "partner");
    let writer = writer::write(partner.clone(), Arc::clone(hotel), BOOKED, round.last_seq);
    let writer = tokio::spawn(writer);
    let mut guests = JoinSet::new();
    for connection in 0..CONNECTIONS as u64 {
        let guest = load::Guest {
            client: partner.clone(),
            hotel: Arc::clone(hotel),
            fuse: Arc::clone(&fuse),
            room_types: BOOKED,
            seed: round.seed.wrapping_add(connection),
            name: format!("r{}-c{connection}", round.number),
        };
        guests.spawn(guest.book_on());
    }
    fuse.burnt().await;
    server.kill();
    let stories = guests.join_all().await.into_iter().flatten().collect();
    (stories, writer.await.unwrap())
}

struct Checked {
    stories: Vec<Story>,
    in_doubt: usize,
}

/// Compares one round's answers with the restarted server, and settles the steps in doubt.
async fn check_round(partner: &Client, hotel: &Arc<Hotel>, stories: Vec<Story>) -> Checked {
    check_states(partner, &stories).await;
    let in_doubt = stories.iter().filter(|story| story.in_doubt()).count();
    let mut checks = JoinSet::new();
    for mut story in stories {
        let (partner, hotel) = (partner.clone(), Arc::clone(hotel));
        checks.spawn(async move {
            for step in &mut story.steps {
                settle_or_repeat(&partner, step).await;
            }
            // A refused hold takes no reference; a released one keeps it.
            if story.state() != State::Refused {
                check_reference(&partner, &hotel, &story).await;
            }
            story
        });
    }
    let stories = checks.join_all().await;
    check_states(partner, &stories).await;
    Checked { stories, in_doubt }
}

/// Sends a step in doubt again until it has a definite answer. An answered step must get the same
/// answer again.
async fn settle_or_repeat(partner: &Client, step: &mut Step) {
    let repeatable = match (&step.answer, step.kind) {
        (None, _) => true,
        // A refusal for lack of rooms is decided again, and could now take rooms.
        (Some(first), Kind::Hold | Kind::Book) => first.status == 201,
        // A delete has no key; its effect shows in the state.
        (Some(_), Kind::Release | Kind::Cancel) => false,
    };
    if !repeatable {
        return;
    }
    let again = partner.settle(&step.request).await.unwrap().reply;
    let Some(first) = &step.answer else {
        step.answer = Some(again);
        return;
    };
    assert_eq!(again.status, first.status, "{}", again.refusal());
    assert_eq!(again.header("idempotent-replayed"), Some("true"), "{:?}", step.request);
    assert_eq!(again.json::<Value>().unwrap(), first.json::<Value>().unwrap());
}

/// Checks that the story's reference is taken: the same hold with a new key is refused.
async fn check_reference(partner: &Client, hotel: &Hotel, story: &Story) {
    let request = load::hold_request(hotel, story, &format!("{}-other", story.reference));
    let reply = partner.settle(&request).await.unwrap().reply;
    let code = reply.code();
    // If rooms are short, the endpoint refuses before the log checks references.
    let short = story.room_type != 0 && code == "inventory.insufficient";
    assert!(
        reply.status == 409 && (short || code == "reference.duplicate"),
        "{}: {} {code}",
        story.reference,
        reply.status
    );
}

/// Checks that every acknowledged hold and booking exists, in the state after its last answer. A
/// step in doubt may or may not have taken effect.
async fn check_states(partner: &Client, stories: &[Story]) {
    let mut checks = JoinSet::new();
    for story in stories {
        let (path, status) = match story.state() {
            State::Refused => continue,
            State::Held { hold } => (format!("/v1/holds/{hold}"), "active"),
            State::Released { hold } => (format!("/v1/holds/{hold}"), "released"),
            State::Booked { booking } => (format!("/v1/bookings/{booking}"), "confirmed"),
            State::Cancelled { booking } => (format!("/v1/bookings/{booking}"), "cancelled"),
        };
        let doubtful = story.steps.iter().find(|step| step.answer.is_none()).map(|step| step.kind);
        let (partner, reference) = (partner.clone(), story.reference.clone());
        checks.spawn(async move {
            let reply = partner.get(&path).await.unwrap();
            assert_eq!(reply.status, 200, "{reference}: {path}: {}", reply.refusal());
            let found = reply.field("status").unwrap();
            let after = match doubtful {
                Some(Kind::Book) => "confirmed",
                Some(Kind::Release) => "released",
                Some(Kind::Cancel) => "cancelled",
                Some(Kind::Hold) | None => status,
            };
            let paying = doubtful == Some(Kind::Book) && found == "confirming";
            let fits = found == status || found == after || paying;
            assert!(fits, "{reference}: {path} is {found}, should be {status} or {after}");
        });
    }
    checks.join_all().await;
}

/// Compares every cell with the sum of the stories: nothing is lost, done twice or oversold.
async fn check_cells(partner: &Client, hotel: &Hotel, stories: &[Story]) {
    let mut expected: HashMap<(usize, usize), (u32, u32)> = HashMap::new();
    for story in stories {
        for night in story.nights.clone() {
            let (held, sold) = expected.entry((story.room_type, night)).or_default();
            match story.state() {
                State::Held { .. } => *held += 1,
                State::Booked { .. } => *sold += 1,
                State::Refused | State::Released { .. } | State::Cancelled { .. } => {}
            }
        }
    }
    for (place, cell) in hotel.inventory(partner).await {
        if place.0 >= BOOKED {
            continue;
        }
        let (held, sold) = expected.get(&place).copied().unwrap_or_default();
        assert_eq!((cell.held, cell.sold), (held, sold), "held and sold of {cell:?}");
        assert!(cell.held + cell.sold <= cell.allotment, "{cell:?} is sold too often");
        assert_eq!(cell.allotment, ROOMS[place.0], "{cell:?}");
    }
}

/// Releases the remaining holds, so that none expires during a later check.
async fn release_what_is_held(partner: &Client, stories: &mut [Story]) {
    for story in stories {
        if let State::Held { hold } = story.state() {
            let request = Request::delete(format!("/v1/holds/{hold}"));
            let reply = partner.settle(&request).await.unwrap().reply;
            story.steps.push(Step { kind: Kind::Release, request, answer: Some(reply) });
        }
    }
}
