//! Loads the [`Showcase`] through the API, with the requests that partners and guests send.
//!
//! **Invariant**: the nights of the waiting hotel are written last, so its source tells whether all
//! is there. Until then, a new run repeats the requests with the same idempotency keys.

use anyhow::Context;
use holdfast_client::{Client, Error, Request};
use serde_json::{Value, json};
use tokio::task::JoinSet;

use super::{Clients, Lane, NewHotel, SEQS_PER_HOTEL, TASK_STOPPED};
use crate::showcase::{Fate, Showcase, Stay};
use crate::{HOTELS_MAX, RoomIds};

const SOURCE: &str = "demo-showcase";

/// Loads `showcase`, unless it is there.
pub async fn load_showcase(showcase: &Showcase, clients: &Clients) -> anyhow::Result<()> {
    let mut last = Lane::open(&clients.applicant, SOURCE.to_owned()).await?;
    if last.last_seq == SEQS_PER_HOTEL {
        return Ok(());
    }
    if let Some(hotel) = showcase.resort() {
        let mut lane = Lane::open(&clients.owner, SOURCE.to_owned()).await?;
        let resort = NewHotel { hotel, seed: 0, at: HOTELS_MAX };
        let (hotel, rooms) = resort.submit(&clients.owner).await?;
        resort.approve(&clients.admin, &hotel).await?;
        if lane.last_seq < SEQS_PER_HOTEL {
            lane.write_nights(&resort, &rooms).await?;
        }
        let desk = Desk { hotel, rooms, owner: clients.owner.clone() };
        desk.book_all(&showcase.stays(), &clients.guests).await?;
    }
    if let Some(hotel) = showcase.applicant() {
        let applicant = NewHotel { hotel, seed: 0, at: HOTELS_MAX + 1 };
        let (_, rooms) = applicant.submit(&clients.applicant).await?;
        last.write_nights(&applicant, &rooms).await?;
    }
    Ok(())
}

/// The resort, as the server knows it.
#[derive(Clone)]
struct Desk {
    hotel: String,
    rooms: Vec<RoomIds>,
    owner: Client,
}

impl Desk {
    async fn book_all(&self, stays: &[Stay], guests: &[Client]) -> anyhow::Result<()> {
        let mut running = JoinSet::new();
        for (first, guest) in guests.iter().cloned().enumerate() {
            let share = stays.iter().cloned().enumerate().skip(first).step_by(guests.len());
            let desk = self.clone();
            let share = share.collect::<Vec<_>>();
            running.spawn(async move {
                for (number, stay) in share {
                    match desk.book(&guest, number, &stay).await {
                        // After midnight, or without mock payments: the demo has fewer bookings.
                        Ok(()) | Err(Error::Refused { status: 400..500, .. }) => {}
                        failed => failed.with_context(|| format!("booking stay {number}"))?,
                    }
                }
                anyhow::Ok(())
            });
        }
        while let Some(booked) = running.join_next().await {
            booked.context(TASK_STOPPED)??;
        }
        Ok(())
    }

    async fn book(&self, guest: &Client, number: usize, stay: &Stay) -> Result<(), Error> {
        let key = |step: &str| format!("demo-stay-{number}-{step}");
        let room = &self.rooms[stay.room];
        let hold = json!({
            "hotel_id": self.hotel,
            "check_in": stay.check_in.to_string(), "check_out": stay.check_out.to_string(),
            "lines": [{"room_type_id": room.room_type, "rate_plan_id": room.rate_plans[stay.plan],
                "adults": 2, "children_ages": stay.children_ages}],
        });
        let hold: Value = guest.post("/v1/holds", key("hold"), &hold).await?.ok()?;
        let booking = json!({
            "hold_id": hold["id"],
            "guest": {"name": stay.guest, "email": format!("visitor{number}@demo.example")},
            "payment": {"method": "mock", "token": "tok_ok"},
        });
        let booking: Value = guest.post("/v1/bookings", key("book"), &booking).await?.ok()?;
        let path = format!("/v1/bookings/{}", booking["id"].as_str().unwrap_or_default());
        let reply = match stay.fate {
            Fate::Expected => return Ok(()),
            Fate::CheckedIn => self.owner.post(path + "/check-in", key("in"), &json!({})).await?,
            Fate::Cancelled => guest.settle(&Request::delete(path)).await?.reply,
        };
        reply.ok::<Value>().map(drop)
    }
}
