//! Loads the [`Showcase`] through the API, with the requests that partners and guests send.
//!
//! **Invariant**: the nights of the waiting hotel are written last, so its source tells whether all
//! is there. Until then, a new run repeats the requests with the same idempotency keys.

use holdfast_client::client::{self, Client, Request};
use serde_json::{Value, json};
use tokio::task::JoinSet;

use super::{Error, Keys, Lane, SEQS_PER_HOTEL, door, position};
use crate::showcase::{Fate, Showcase, Stay};
use crate::{HOTELS_MAX, RoomIds};

/// Who acts in the showcase.
#[derive(Clone, Debug)]
pub struct Cast {
    /// Owns the resort.
    pub owner: Client,
    /// Owns the hotel that waits for approval.
    pub applicant: Client,
    pub admin: Client,
    /// They share the bookings.
    pub guests: Vec<Client>,
}

/// Loads `showcase`, unless it is there.
pub async fn load_showcase(showcase: &Showcase, cast: &Cast) -> Result<(), Error> {
    let mut last = lane(&cast.applicant, cast).await?;
    if last.last_seq == SEQS_PER_HOTEL {
        return Ok(());
    }
    if let Some(resort) = showcase.resort() {
        let mut lane = lane(&cast.owner, cast).await?;
        let keys = Keys { seed: 0, at: HOTELS_MAX };
        let (hotel, rooms) = lane.submit(&resort, &keys).await?;
        lane.approve(&resort, &hotel, &keys).await?;
        if lane.last_seq < SEQS_PER_HOTEL {
            lane.write_nights(&resort, &rooms, &keys).await?;
        }
        let desk = Desk { hotel, rooms, owner: cast.owner.clone() };
        desk.book_all(&showcase.stays(), &cast.guests).await?;
    }
    if let Some(applicant) = showcase.applicant() {
        let keys = Keys { seed: 0, at: HOTELS_MAX + 1 };
        let (_, rooms) = last.submit(&applicant, &keys).await?;
        last.write_nights(&applicant, &rooms, &keys).await?;
    }
    Ok(())
}

/// A lane for one hotel.
async fn lane(partner: &Client, cast: &Cast) -> Result<Lane, Error> {
    let source = "demo-showcase".to_owned();
    let last_seq = position(partner, &source).await?;
    let (partner, admin) = (partner.clone(), cast.admin.clone());
    Ok(Lane { number: 0, partner, admin, source, last_seq, done: 0 })
}

/// The resort, as the server knows it.
#[derive(Clone)]
struct Desk {
    hotel: String,
    rooms: Vec<RoomIds>,
    owner: Client,
}

impl Desk {
    async fn book_all(&self, stays: &[Stay], guests: &[Client]) -> Result<(), Error> {
        let mut running = JoinSet::new();
        for (first, guest) in guests.iter().cloned().enumerate() {
            let share = stays.iter().cloned().enumerate().skip(first).step_by(guests.len());
            let (desk, share) = (self.clone(), share.collect::<Vec<_>>());
            running.spawn(async move {
                for (number, stay) in share {
                    match desk.book(&guest, number, &stay).await {
                        // After midnight, or without mock payments: the demo has fewer bookings.
                        Ok(()) | Err(client::Error::Refused { status: 400..500, .. }) => {}
                        Err(error) => return Err(door(|| format!("booking stay {number}"))(error)),
                    }
                }
                Ok(())
            });
        }
        while let Some(booked) = running.join_next().await {
            booked??;
        }
        Ok(())
    }

    async fn book(&self, guest: &Client, number: usize, stay: &Stay) -> Result<(), client::Error> {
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
