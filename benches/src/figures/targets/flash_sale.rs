//! A flash sale: many more guests than rooms, all at once.

use std::sync::Arc;
use std::time::Duration;

use anyhow::ensure;

use super::Setup;
use super::catalogue::Size;
use super::holds::{Holds, TTL_S};
use super::server::Accounts;
use crate::http_load::{Done, Pace, load};
use crate::peers::Stay;
use crate::report::{Includes, big, row, title};
use crate::rounds::{Rounds, Sample};

const REQUESTS: usize = 10_000;
const CONNECTIONS: usize = 1_000;
const ROOMS: u32 = 100;
const PATIENCE: Duration = Duration::from_secs(120);
const LOAD: &str = "flash sale";

pub fn run(setup: &Setup<'_>) -> anyhow::Result<()> {
    title("flash", Includes::Http, &format!(
        "{REQUESTS} guests on {CONNECTIONS} connections ask for the same {ROOMS} rooms. Exactly {ROOMS} get one, and the others get
         409, or 503 if the node sheds load. The rate does not count those. The commands include the log's own tick of every second.",
    ));
    let accounts = Accounts::create(setup.scratch, REQUESTS * setup.scale.rounds().count())?;
    let start = |name| setup.start(name, Some(&accounts), Size { hotels: 1, rooms: ROOMS });
    let servers = setup.names().map(start).collect::<Result<Vec<_>, _>>()?;
    let pace = Pace::Each((REQUESTS / CONNECTIONS) as u64);
    let mut rounds = Rounds::default();
    for (round, tokens) in setup.scale.rounds().zip(accounts.access_tokens.chunks(REQUESTS)) {
        let tokens: Arc<[String]> = tokens.into();
        let stay = Stay { room_type: 0, from: 30 * round, nights: 2 };
        for server in &servers {
            let holds = Holds::new(&tokens, vec![server.catalogue.hold(stay, TTL_S)]);
            let address = server.child.address;
            let before = server.commands()?;
            let sale = || decided(load(address, holds.makers(CONNECTIONS), pace, PATIENCE)?);
            rounds.add(server.name, LOAD, &Sample::of(server.child.id(), sale)?);
            let logged = server.commands()? - before;
            row("  commands in the log", &big(logged), "");
            // A node that has shed load takes up to two seconds to admit every request again.
            std::thread::sleep(Duration::from_secs(3));
        }
    }
    rounds.print_medians();
    Ok(())
}

/// The requests that got a room or were refused one.
fn decided(Done { latencies, time, failed }: Done) -> anyhow::Result<Sample> {
    let count = |status| failed.iter().find(|it| it.0 == status).map_or(0, |it| it.1);
    let (refused, shed) = (count(409), count(503));
    let sold = REQUESTS as u64 - failed.iter().map(|it| it.1).sum::<u64>();
    ensure!(
        sold == u64::from(ROOMS) && sold + refused + shed == REQUESTS as u64,
        "{sold} rooms were sold; unsuccessful replies, by status: {failed:?}"
    );
    row("  shed", &big(shed as f64), "");
    Ok(Sample { count: sold + refused, time, p99: Some(latencies.at(0.99)), ..Sample::default() })
}
