//! Gives the hotels of a demo their illustrations. Only what to draw is stored.

use holdfast_api_types::photo::PhotoId;
use holdfast_api_types::words;
use holdfast_engine::catalogue::{Hotel, Text};
use holdfast_images::drawing::limits::DRAWING_VARIANTS;
use holdfast_images::drawing::{Drawing, Motif, Rng, Setting};

use crate::Error;
use crate::photos::Media;
use crate::photos::album::{Album, Entry, Mark, Owner, State};
use crate::photos::limits::ILLUSTRATED_AT_ONCE;

impl Media {
    /// Illustrates every hotel that has a setting and has never had a photo.
    pub async fn illustrate(
        &self,
        setting_of: impl Fn(&Hotel) -> Option<Setting> + Sync,
    ) -> Result<(), Error> {
        let bare = self.app.all_hotels().filter(|hotel| !self.app.has_row::<Album>(hotel.id));
        let bare: Vec<_> = bare.filter_map(|hotel| Some((setting_of(&hotel)?, hotel))).collect();
        for some in bare.chunks(ILLUSTRATED_AT_ONCE) {
            let written = self.app.transact(|transaction| {
                let mut albums = Vec::new();
                for (setting, hotel) in some {
                    if transaction.get::<Album>(hotel.id)?.is_none() {
                        let mut album = Album::default();
                        album.entries = self.illustrations(hotel, *setting);
                        for entry in &album.entries {
                            transaction.put(PhotoId(entry.id), &Owner(hotel.id));
                        }
                        albums.push((hotel.id, album));
                    }
                }
                transaction.put(Mark::ILLUSTRATED, &Mark);
                Album::save_all(&albums, transaction);
                Ok::<_, Error>(())
            });
            written.await?;
        }
        Ok(())
    }

    /// The same for the same name.
    fn illustrations(&self, hotel: &Hotel, setting: Setting) -> Vec<Entry> {
        let mut rng = Rng::of(&hotel.draft.name.en);
        let has_pool = words::amenities(hotel.draft.amenities).any(|word| word == "pool");
        let mut own = vec![Motif::Front, Motif::Terrace, Motif::View, Motif::Bathroom];
        if has_pool {
            own.insert(1, Motif::Pool);
        }
        // Any of the first two may be the cover, so that a page of results is varied.
        own.swap(0, rng.below(3) / 2);
        let mut motifs: Vec<_> = own.into_iter().map(|motif| (None, motif)).collect();
        for room_type in self.app.room_types_of(hotel) {
            let is_twin =
                ["single", "twin", "bunk"].iter().any(|it| room_type.draft.beds.contains(it));
            motifs.push((Some(room_type.id), if is_twin { Motif::Twin } else { Motif::Double }));
        }
        let entry = |(room_type, motif)| {
            let variant = rng.below(DRAWING_VARIANTS.into()) as u8;
            let id = self.app.mint(hotel.id.group());
            let state = State::Drawn(Drawing { setting, motif, variant });
            Entry { id, version: 1, room_type, alt: Text::default(), state }
        };
        motifs.into_iter().map(entry).collect()
    }
}
