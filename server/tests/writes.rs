//! Every endpoint that writes, and who may call any endpoint. The endpoints come from the
//! description, so that a new one cannot be left out.
//!
//! The nodes run in this process; a test can stop a node from applying entries, so that it lags.
//! `cases` has one request for each operation.

mod accounts;
mod calendar;
mod callers;
mod cases;
mod gate;
mod keys;
mod lag;
mod payments;
mod photos;
mod receipts;
mod stays;
mod test_cluster;
mod totp;
mod webhooks;
mod world;

use holdfast_testkit::described;
