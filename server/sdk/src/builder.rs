//! The settings of a client.

use std::path::PathBuf;
use std::time::Duration;

use crate::limits::{ATTEMPT_TIMEOUT_DEFAULT, BATCHES_IN_FLIGHT_DEFAULT, DEADLINE_DEFAULT};
use crate::{Client, Error};

/// The settings of a [`Client`], from [`Client::builder`].
#[derive(Clone)]
#[must_use]
pub struct Builder {
    pub(crate) urls: Vec<String>,
    pub(crate) token: Option<String>,
    pub(crate) ca_file: Option<PathBuf>,
    pub(crate) deadline: Duration,
    pub(crate) attempt_timeout: Duration,
    pub(crate) batches_in_flight: usize,
    pub(crate) minimal_replies: bool,
}

impl Builder {
    pub(crate) fn new(urls: Vec<String>) -> Self {
        Self {
            urls,
            token: None,
            ca_file: None,
            deadline: DEADLINE_DEFAULT,
            attempt_timeout: ATTEMPT_TIMEOUT_DEFAULT,
            batches_in_flight: BATCHES_IN_FLIGHT_DEFAULT,
            minimal_replies: false,
        }
    }

    /// An API key or an access token. [`Client::set_token`] replaces it.
    pub fn token(self, token: impl Into<String>) -> Self {
        Self { token: Some(token.into()), ..self }
    }

    /// For `https`: trusts the certificates in this PEM file instead of the system's.
    pub fn ca_file(self, path: impl Into<PathBuf>) -> Self {
        Self { ca_file: Some(path.into()), ..self }
    }

    /// How long a call may take with all its attempts: a minute by default, an hour at most.
    pub fn deadline(self, deadline: Duration) -> Self {
        Self { deadline, ..self }
    }

    /// How long a node may take to answer before the next one is tried: 15 seconds by default.
    pub fn attempt_timeout(self, attempt_timeout: Duration) -> Self {
        Self { attempt_timeout, ..self }
    }

    /// How many batches of holds are in flight at once, and how many of bookings: 4 by default.
    pub fn batches_in_flight(self, batches_in_flight: usize) -> Self {
        Self { batches_in_flight, ..self }
    }

    /// Asks for short replies to holds and bookings, with `Prefer: return=minimal`. They have
    /// all that a new [`Hold`](crate::Hold) or [`Booking`](crate::Booking) shows.
    pub fn minimal_replies(self, minimal_replies: bool) -> Self {
        Self { minimal_replies, ..self }
    }

    /// Checks the settings, and reads the certificates for `https`. The first call connects.
    pub fn build(self) -> Result<Client, Error> {
        Client::new(&self)
    }
}
