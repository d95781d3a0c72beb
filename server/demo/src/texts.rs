//! Descriptions of hotels, composed of matching Thai and English sentences.
//!
//! It owns the sentences (`assets/demo/texts.csv`). **Invariant**: what a text says (number of
//! rooms, amenities, setting) is true of the hotel it describes.

use std::sync::LazyLock;

use holdfast_api_types::gazetteer::rows::rows_apart;
use holdfast_api_types::gazetteer::{Gazetteer, Province};

use super::body::Text;
use super::rng::Rng;
use super::rooms::Profile;
use super::spots::Spot;

static SENTENCES: LazyLock<Vec<Sentence>> = LazyLock::new(|| {
    let rows = rows_apart(include_str!("../assets/demo/texts.csv"), ';');
    rows.map(|[part, when, en, th]| Sentence { part, when, en, th }).collect()
});
/// Amenities mentioned at most.
const EXTRAS_MAX: usize = 2;

#[derive(Clone, Copy, Debug)]
struct Sentence {
    part: &'static str,
    when: &'static str,
    en: &'static str,
    th: &'static str,
}

/// The facts for a description.
#[derive(Debug)]
pub(super) struct Facts<'a> {
    pub name: &'a Text,
    pub spot: &'a Spot,
    pub profile: Profile,
    pub amenities: &'a [&'static str],
    /// Rooms, or beds of a hostel.
    pub rooms: u32,
}

impl Facts<'_> {
    pub fn describe(&self, rng: &mut Rng) -> Text {
        let mut said = vec![*rng.pick(&sentences("open", self.spot.setting.word()))];
        said.push(*rng.pick(&sentences("rooms", rooms_style(self.profile))));
        let mut extras: Vec<Sentence> =
            self.amenities.iter().flat_map(|amenity| sentences("extra", amenity)).collect();
        while extras.len() > EXTRAS_MAX {
            extras.remove(rng.below(extras.len()));
        }
        said.extend(extras);
        let mut closing = sentences("close", "any");
        closing.extend(sentences("close", closing_style(self.profile)));
        said.push(*rng.pick(&closing));
        let join = |text: fn(&Sentence) -> &'static str| {
            said.iter().map(text).collect::<Vec<_>>().join(" ")
        };
        self.fill(join(|sentence| sentence.th), join(|sentence| sentence.en))
    }

    fn fill(&self, th: String, en: String) -> Text {
        let place = self.spot.place;
        let capital = Gazetteer::get().province(place.province);
        let fill = |text: String, name: &str, place: &str, capital: &str| {
            text.replace("{n}", name)
                .replace("{p}", place)
                .replace("{c}", capital)
                .replace("{k}", &self.rooms.to_string())
        };
        let province = |name: fn(&Province) -> &'static str| capital.map_or("", name);
        let district_th = place.name_th.strip_prefix("เขต").unwrap_or(place.name_th);
        Text {
            th: fill(th, &self.name.th, district_th, province(|p| p.name_th)),
            en: fill(en, &self.name.en, place.name_en, province(|p| p.name_en)),
        }
    }
}

fn sentences(part: &str, when: &str) -> Vec<Sentence> {
    SENTENCES.iter().filter(|it| it.part == part && it.when == when).copied().collect()
}

fn rooms_style(profile: Profile) -> &'static str {
    match (profile.property_type, profile.stars) {
        ("hostel", _) => "beds",
        ("serviced_apartment", _) => "flats",
        ("villa" | "bungalow" | "lodge", _) => "houses",
        (_, 4..) => "fine",
        _ => "any",
    }
}

fn closing_style(profile: Profile) -> &'static str {
    match (profile.property_type, profile.stars) {
        ("guesthouse" | "homestay" | "hostel" | "bungalow" | "lodge", _) => "small",
        (_, 5) => "grand",
        _ => "none",
    }
}
