//! The section `[capacity]`: how many records of each kind the deployment may have.

use holdfast_marketplace::capacity::{CAPACITIES, Capacity};
use serde::Deserialize;

#[derive(Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct File {
    hotels: Option<u32>,
    room_types: Option<u32>,
    rate_plans: Option<u32>,
    dated_rules: Option<u32>,
    bookings: Option<u32>,
    references: Option<u32>,
    guests: Option<u32>,
    sources: Option<u32>,
    records: Option<u32>,
    receipts: Option<u32>,
    photos: Option<u32>,
    transfers: Option<u32>,
    checkouts: Option<u32>,
    webhooks: Option<u32>,
    saving_users: Option<u32>,
    price_watches: Option<u32>,
}

#[derive(Debug, thiserror::Error)]
#[error("capacity.{name} is {found}; it must be {least} to {most}, because a capacity only rises")]
pub struct Error {
    name: &'static str,
    found: u32,
    least: usize,
    most: u32,
}

impl File {
    /// Those above their defaults.
    pub fn check(self) -> Result<Vec<(Capacity, u32)>, Error> {
        let given: [_; CAPACITIES.len()] = [
            self.hotels,
            self.room_types,
            self.rate_plans,
            self.dated_rules,
            self.bookings,
            self.references,
            self.guests,
            self.sources,
            self.records,
            self.receipts,
            self.photos,
            self.transfers,
            self.checkouts,
            self.webhooks,
            self.saving_users,
            self.price_watches,
        ];
        let mut raised = Vec::new();
        for ((name, capacity, least), found) in CAPACITIES.into_iter().zip(given) {
            let Some(found) = found.filter(|found| *found as usize != least) else { continue };
            let most = capacity.ceiling();
            if (found as usize) < least || found > most {
                return Err(Error { name, found, least, most });
            }
            raised.push((capacity, found));
        }
        Ok(raised)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_key_raises_its_own_capacity_between_the_default_and_the_ceiling() {
        for (name, capacity, default) in CAPACITIES {
            let check =
                |value| toml::from_str::<File>(&format!("{name} = {value}")).unwrap().check();
            let most = capacity.ceiling();
            assert_eq!(check(default as u32).unwrap(), []);
            assert_eq!(check(most).unwrap(), [(capacity, most)]);
            for wrong in [default as u32 - 1, most.wrapping_add(1)] {
                assert!(
                    check(wrong)
                        .unwrap_err()
                        .to_string()
                        .starts_with(&format!("capacity.{name} is"))
                );
            }
        }
    }
}
