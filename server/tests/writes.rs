//! Every door that writes, and who may call any door. The doors come from the description, so that
//! a new one cannot be left out.
//!
//! The nodes run in this process; a test can stop a node from applying entries, so that it lags.
//! `cases` has one request for each operation.

#[path = "writes/accounts.rs"]
mod accounts;
#[path = "writes/callers.rs"]
mod callers;
#[path = "writes/cases.rs"]
mod cases;
#[path = "writes/gate.rs"]
mod gate;
#[path = "writes/house.rs"]
mod house;
#[path = "writes/keys.rs"]
mod keys;
#[path = "writes/lag.rs"]
mod lag;
#[path = "writes/payments.rs"]
mod payments;
#[path = "writes/photos.rs"]
mod photos;
#[path = "writes/receipts.rs"]
mod receipts;
#[path = "writes/webhooks.rs"]
mod webhooks;
#[path = "writes/world.rs"]
mod world;

use holdfast_testkit::described;
