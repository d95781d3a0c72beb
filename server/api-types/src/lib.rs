//! The JSON documents of the API, and the one layer that validates requests.
//!
//! The types here define the public contract; the engine's types never appear in JSON.
//! **Invariant:** whatever passes a `check` is within all limits of the engine, so the engine never
//! refuses the resulting command for its format.

pub mod account;
pub mod agent_key;
pub mod api_key;
pub mod ari;
pub mod assignment;
pub mod batch;
pub mod block;
pub mod booking;
pub mod calendar;
pub mod cause;
pub mod change;
pub mod check;
pub mod contact;
mod counted;
pub mod desk;
pub mod destination;
pub mod digest;
pub mod email;
pub mod error;
pub mod explain;
pub mod fx;
pub mod gazetteer;
pub mod hold;
pub mod hotel;
pub mod hotel_page;
pub mod import;
pub mod inspect;
pub mod instant;
pub mod inventory;
pub mod json;
pub mod jwks;
pub mod language;
pub mod limits;
pub mod mail;
pub mod moderation;
pub mod money;
pub mod offer;
pub mod organisation;
pub mod overview;
mod own_code;
pub mod page;
pub mod payment;
pub mod phone;
pub mod photo;
pub mod position;
mod pricing;
pub mod principal;
pub mod privacy;
pub mod problem;
pub mod promo;
pub mod quote;
pub mod rate_plan;
pub mod receipt;
pub mod report;
pub mod room;
pub mod room_type;
pub mod saved_search;
pub mod saved_text;
pub mod search;
pub mod secret;
pub mod shape;
pub mod sheet;
pub mod shown;
pub mod snapshot;
pub mod stay;
mod stay_rules;
pub mod tax;
pub mod text;
pub mod to_json;
pub mod totp;
pub mod typed;
mod variants;
pub mod visitor;
pub mod waitlist;
pub mod webhook;
pub mod words;

use serde::Deserialize as _;

/// For a field in which `null` differs from leaving it out.
fn nullable<'de, D, T>(reader: D) -> Result<Option<Option<T>>, D::Error>
where
    D: serde::Deserializer<'de>,
    T: serde::Deserialize<'de>,
{
    Option::<T>::deserialize(reader).map(Some)
}
