//! Hotel names, prepared for suggestions while typing.
//!
//! A query first takes in the latest changes of the catalogue, so a new name is found at once. A job
//! takes in large numbers of them, such as all hotels after a start.

mod index;

use holdfast_api_types::gazetteer::{Key, Query};
use holdfast_engine::Reader;
use parking_lot::RwLock;

use self::index::{Entry, HotelRank, Index};
use super::is_listed;
use crate::App;
use crate::jobs::Job;
use crate::limits::{HOTEL_NAMES_AT_ONCE, HOTEL_NAMES_LOOK_EVERY};

/// The index, and the number of the last change in it.
#[derive(Default)]
pub struct HotelNames(RwLock<(Index, u64)>);

impl HotelNames {
    /// The best `most` of the listed hotels whose names match the text, from a rank on.
    pub(super) fn suggest(
        &self,
        reader: &Reader,
        text: &str,
        from: HotelRank,
        most: usize,
    ) -> Vec<HotelRank> {
        self.catch_up(reader);
        self.0.read().0.find(&Query::new(text), from, most)
    }

    /// Takes in a bounded number of changes. Returns whether those were all.
    fn catch_up(&self, reader: &Reader) -> bool {
        for _ in 0..HOTEL_NAMES_AT_ONCE {
            let known = self.0.read().1;
            let Some((number, ix)) = reader.hotel_changed_after(known) else { return true };
            let entry = reader.hotel(ix).filter(|hotel| is_listed(hotel)).map(|hotel| {
                let name = &hotel.draft.name;
                Entry { names: [Key::new(&name.th), Key::new(&name.en)], stars: hotel.draft.stars }
            });
            let (index, last) = &mut *self.0.write();
            // Otherwise another caller was faster.
            if *last == known {
                index.put(ix, entry);
                *last = number;
            }
        }
        false
    }
}

impl App {
    /// Keeps the index of hotel names up to date.
    pub fn hotel_names_job(&self) -> Job {
        let app = self.clone();
        Job::on_every_node("hotel_names", async move {
            loop {
                while !app.hotel_names().catch_up(app.reader()) {
                    tokio::task::yield_now().await;
                }
                tokio::time::sleep(HOTEL_NAMES_LOOK_EVERY).await;
            }
        })
    }
}
