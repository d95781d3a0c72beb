//! The reference rates by which searches compare currencies (`docs/guides/currencies.md`, ADR 0048).
//!
//! They are records of the registry. **Invariant:** the rates of a version never change, so all
//! pages of a search can use the same.

use holdfast_api_types::error::Error;
use holdfast_api_types::error::search::SearchError;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::codec::{Decode, Encode};
use holdfast_engine::money::fx::Rates;
use holdfast_engine::registry::{Note, Topic};

use crate::app::{App, Done, OnBehalfOf};
use crate::limits::FX_REPLACED_MS_KEPT;
use crate::registry::{Row, Table};

/// The id of the current rates. Replaced ones are stored by their version.
const CURRENT: u128 = 0;

#[derive(Encode, Decode)]
struct Stored {
    rates: Rates,
    replaced_ms: Option<LogTimeMs>,
}

impl Row for Stored {
    type Id = u128;
    const TABLE: Table = Table::FxRates;

    fn expires_ms(&self) -> Option<LogTimeMs> {
        self.replaced_ms.map(|at| at + FX_REPLACED_MS_KEPT)
    }
}

impl App {
    /// The current rates; [`Rates::NONE`] until an admin sets some.
    pub fn fx_rates(&self) -> Result<Rates, Error> {
        Ok(self.row::<Stored>(CURRENT)?.map_or(Rates::NONE, |stored| stored.rates))
    }

    /// The rates that a cursor names: the current ones, or replaced ones that are still kept.
    pub(super) fn fx_rates_of_version(&self, version: u32) -> Result<Rates, Error> {
        let current = self.fx_rates()?;
        match version {
            _ if version > current.version => Err(SearchError::RatesNotApplied.into()),
            _ if version == current.version => Ok(current),
            0 => Ok(Rates::NONE),
            _ => Ok(self.row::<Stored>(version.into())?.ok_or(SearchError::RatesExpired)?.rates),
        }
    }
}

impl OnBehalfOf<'_> {
    /// Replaces all rates if they have version `read`, or any for `None`, and gives the new ones the
    /// next version. Handlers check that the caller is an admin.
    pub async fn set_fx_rates(
        self,
        rates: &Rates,
        read: Option<u32>,
    ) -> Result<Done<Rates>, Error> {
        // Time zones are less than a day ahead of UTC.
        if rates.date > self.app.now_ms().night().plus(1) {
            return Err(SearchError::RatesInFuture.into());
        }
        let set = self.app.transact(|transaction| {
            transaction.by_caller(self.principal)?;
            let before = transaction.get::<Stored>(CURRENT)?.map(|stored| stored.rates);
            let version = before.as_ref().map_or(0, |rates| rates.version);
            if read.is_some_and(|read| read != version) {
                return Err(Error::VersionMismatch);
            }
            let rates = Rates { version: version + 1, ..rates.clone() };
            transaction.note(Note {
                before: before.as_ref().map(|before| before.date.to_string()),
                after: Some(rates.date.to_string()),
                ..Note::new(Topic::Fx, &rates.version, "replaced")
            });
            if let Some(rates) = before {
                let replaced = Stored { rates, replaced_ms: Some(self.app.now_ms()) };
                transaction.put(version.into(), &replaced);
            }
            transaction.put(CURRENT, &Stored { rates: rates.clone(), replaced_ms: None });
            Ok(rates)
        });
        set.await
    }
}
