//! The availability of 250 hotels in one request, and in a request for each.

use std::sync::Arc;

use anyhow::ensure;
use holdfast_server::auth::Role;

use super::catalogue::Size;
use super::server::Server;
use super::{Setup, compare, get, measure, post};
use crate::aims;
use crate::dice::Dice;
use crate::figures::http::CONNECTIONS;
use crate::http_load::{Maker, Pace, Wire};
use crate::peers::Stay;
use crate::report::{Includes, title};
use crate::rounds::{Rounds, Sample};

const HOTELS: usize = 250;
/// Different requests of each kind.
const REQUESTS: usize = 2_000;

const TOGETHER: &str = "250 a request";
const APART: &str = "one a request";
const OFFERS: &str = "GET offers";

pub fn run(setup: &Setup<'_>) -> anyhow::Result<()> {
    title("targets-availability", Includes::Http, &format!(
        "Hotels per second that an agent prices for a stay, on {CONNECTIONS} connections: POST /v1/availability with
         {HOTELS} hotels and with one, and GET /v1/hotels/{{id}}/offers, which quotes all five room types of a hotel.",
    ));
    let servers = setup.start(None, Size::FULL)?;
    let mut rounds = Rounds::default();
    for _ in setup.scale.rounds() {
        for server in &servers {
            for (load, hotels) in [(TOGETHER, HOTELS), (APART, 1), (OFFERS, 1)] {
                let makers = makers(&requests(server, load, hotels)?);
                let sample = measure(&server.child, makers, Pace::Closed, setup.time() / 2)?;
                let count = sample.count * hotels as u64;
                rounds.add(server.name, load, &Sample { count, ..sample });
            }
        }
    }
    rounds.print_medians();
    for (aim, other) in [(aims::AVAILABILITY, APART), (aims::AVAILABILITY_OFFERS, OFFERS)] {
        compare(aim, &servers, "", &|name| {
            Some(rounds.rate(name, TOGETHER)? / rounds.rate(name, other)?)
        });
    }
    Ok(())
}

/// Fails unless the reply to the first one has an offer for each of its hotels.
fn requests(server: &Server, load: &str, hotels: usize) -> anyhow::Result<Arc<[String]>> {
    let headers = format!("authorization: Bearer {}\r\n", server.token(Role::Agent, "benches")?);
    let ids = server.catalogue.hotel_ids();
    let mut dice = Dice::new(11);
    let mut requests = Vec::new();
    for ids in ids.windows(hotels).cycle().take(REQUESTS) {
        let (check_in, check_out) = server.catalogue.dates(Stay::draw(&mut dice));
        requests.push(if load == OFFERS {
            let query = format!("check_in={check_in}&check_out={check_out}&adults=2");
            get(&format!("/v1/hotels/{}/offers?{query}", ids[0]), &headers)
        } else {
            let body = format!(
                r#"{{"hotel_ids":{ids:?},"check_in":"{check_in}","check_out":"{check_out}","adults":2}}"#
            );
            post("/v1/availability", &headers, &body)
        });
    }
    let (status, reply) = Wire::once(server.child.address, requests[0].as_bytes())?;
    let offers = reply.matches(r#""rate_plan_id""#).count();
    ensure!(status == 200 && offers >= hotels, "{offers} offers in {status}: {reply}");
    Ok(requests.into())
}

fn makers(requests: &Arc<[String]>) -> Vec<Maker> {
    let mut makers = Vec::<Maker>::new();
    for connection in 0..CONNECTIONS {
        let requests = Arc::clone(requests);
        let mut next = connection * REQUESTS / CONNECTIONS;
        makers.push(Box::new(move |out, _| {
            next += 1;
            out.extend_from_slice(requests[next % REQUESTS].as_bytes());
        }));
    }
    makers
}
