//! Rates: price and stay restrictions of each rate plan, night by night.

mod dated;
pub(crate) mod derived;
mod lengths;
mod overlay;
mod packed;
mod word;

pub use dated::{CutOff, Dated};
pub use lengths::Lengths;
pub use overlay::{DatedNights, DatedRules, OccupancyPrices, Overlays};
pub use packed::PackedRate;
pub use word::RateWord;
