//! A past calendar for the portal, with who had last changed each night.
//!
//! **Invariant:** only the people and keys of the hotel's present organisation are named.

use std::collections::HashMap;

use holdfast_api_types::calendar::edit::Nights;
use holdfast_api_types::calendar::past::CalendarCopy;
use holdfast_api_types::principal::Principal;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::ids::{ApiKeyId, HotelId, UserId};
use holdfast_replication::feed::{By, What};

use super::rewind::{Place, first_kept};
use crate::accounts::api_keys::ApiKey;
use crate::audit::Topic;
use crate::permissions::Operation;
use crate::{Error, Marketplace};

pub struct PastCalendar {
    pub calendar: CalendarCopy,
    /// The newest first.
    pub changes: Vec<Authorship>,
    /// The last of those for each night of a row, if the history has one.
    pub last_change: HashMap<Place, usize>,
}

/// A request that has changed the calendar.
pub struct Authorship {
    /// Of its first change.
    pub at_ms: LogTimeMs,
    /// The name of a person or of an API key.
    pub author: Option<String>,
    pub operation: Option<Operation>,
}

impl Marketplace {
    /// Leaves out those of the nights that had ended before the history begins.
    pub async fn past_calendar(
        &self,
        caller: &Principal,
        id: HotelId,
        mut nights: Nights,
        as_of: LogTimeMs,
    ) -> Result<PastCalendar, Error> {
        let hotel = self.on_behalf_of(caller).own_hotel(id)?;
        self.reach("?as_of", as_of).await?;
        let since = self.rewind(&hotel, nights, |it| {
            Ok(it.kept(Topic::Calendar, LogTimeMs::MAX)?.complete_since())
        });
        let since = since.await?;
        nights.from = nights.from.max(first_kept(since));
        let read = self.rewind(&hotel, nights, move |mut rewind| {
            rewind.values_to(as_of, None)?;
            rewind.promises_to(as_of)?;
            let mut requests = Vec::<(By, LogTimeMs)>::new();
            let mut numbers = HashMap::new();
            let mut last_change = HashMap::new();
            let mut changes = rewind.kept(Topic::Calendar, since)?;
            while let Some(change) = changes.next_older()? {
                let (What::InventoryChanged(written), true) = (&change.what, change.at_ms <= as_of)
                else {
                    continue;
                };
                let request = (change.by.trace, change.by.door, change.by.actor);
                for place in rewind.places(written) {
                    last_change.entry(place).or_insert_with(|| {
                        *numbers.entry(request).or_insert_with(|| {
                            requests.push((change.by, change.at_ms));
                            requests.len() - 1
                        })
                    });
                }
                if let Some(&number) = numbers.get(&request) {
                    requests[number].1 = change.at_ms;
                }
            }
            Ok((rewind.calendar, requests, last_change))
        });
        let (calendar, requests, last_change) = read.await?;
        let changes = requests.into_iter().map(|(by, at_ms)| Authorship {
            at_ms,
            author: self.author(&hotel, by),
            operation: Operation::ALL.iter().copied().find(|it| it.code().0 == by.door),
        });
        Ok(PastCalendar { calendar, changes: changes.collect(), last_change })
    }

    fn author(&self, hotel: &Hotel, by: By) -> Option<String> {
        if by.principal != hotel.partner.0 {
            return None;
        }
        match self.row::<ApiKey>(ApiKeyId(by.actor)).ok()? {
            Some(key) => Some(key.draft.name),
            None => {
                let user = self.accounts.account(UserId(by.actor)).ok()?;
                Some(user.profile.name.unwrap_or(user.profile.email))
            }
        }
    }
}
