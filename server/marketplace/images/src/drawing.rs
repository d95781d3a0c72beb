//! Illustrations for the hotels of the demo: flat shapes, placed and coloured by a seed.
//!
//! A drawing is a landscape with a motif before it. Nothing in it comes from anybody else.
//! **Invariant:** a name always stands for the same picture, because clients cache it for good.

mod canvas;
mod grounds;
mod landscape;
mod light;
pub mod limits;
mod plants;
mod rooms;

use std::fmt;

use bincode::{Decode, Encode};
use holdfast_api_types::text::Text;
use image::RgbImage;

use self::canvas::Canvas;
use self::light::Light;
use self::limits::DRAWING_VARIANTS;

/// The width and the height of the largest size.
pub const FRAME: (u32, u32) = (1_600, 1_067);
/// Begins every name. Raise the number when the pictures change.
const EDITION: &str = "drawn1";

/// Where a hotel stands. Stored: append only.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub enum Setting {
    Beach,
    City,
    Mountain,
    River,
}

/// What of a hotel is shown. Stored: append only.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub enum Motif {
    Front,
    Pool,
    Terrace,
    View,
    Double,
    Twin,
    Bathroom,
}

/// Each with its name in URLs, and its Thai and English.
const SETTINGS: [(Setting, &str, &str, &str); 4] = [
    (Setting::Beach, "beach", "ริมทะเล", "by the sea"),
    (Setting::City, "city", "ใจกลางเมือง", "in the city"),
    (Setting::Mountain, "mountain", "ท่ามกลางขุนเขา", "in the mountains"),
    (Setting::River, "river", "ริมแม่น้ำ", "by the river"),
];
const MOTIFS: [(Motif, &str, &str, &str); 7] = [
    (Motif::Front, "front", "ที่พัก", "the hotel"),
    (Motif::Pool, "pool", "สระว่ายน้ำ", "the pool"),
    (Motif::Terrace, "terrace", "โต๊ะอาหารบนระเบียง", "tables on a terrace"),
    (Motif::View, "view", "ทิวทัศน์", "the view"),
    (Motif::Double, "double", "ห้องพักเตียงใหญ่", "a room with a large bed"),
    (Motif::Twin, "twin", "ห้องพักเตียงเดี่ยว", "a room with single beds"),
    (Motif::Bathroom, "bathroom", "ห้องน้ำ", "a bathroom"),
];

/// All that is stored of an illustration.
#[derive(Debug, Clone, Copy, Encode, Decode)]
pub struct Drawing {
    pub setting: Setting,
    pub motif: Motif,
    /// Below [`DRAWING_VARIANTS`].
    pub variant: u8,
}

impl Drawing {
    /// Reads what `Display` writes.
    pub fn named(stem: &str) -> Option<Self> {
        let [EDITION, setting, motif, variant] = stem.split('-').collect::<Vec<_>>()[..] else {
            return None;
        };
        Some(Self {
            setting: SETTINGS.iter().find(|it| it.1 == setting)?.0,
            motif: MOTIFS.iter().find(|it| it.1 == motif)?.0,
            variant: variant.parse().ok().filter(|variant| *variant < DRAWING_VARIANTS)?,
        })
    }

    pub fn alt(self) -> Text {
        let setting = SETTINGS[self.setting as usize];
        let motif = MOTIFS[self.motif as usize];
        Text {
            th: format!("ภาพวาด{}{}", motif.2, setting.2),
            en: format!("Illustration of {} {}", motif.3, setting.3),
        }
    }

    /// The picture in this width and height; `None` if one is zero.
    pub fn draw(self, frame: (u32, u32)) -> Option<RgbImage> {
        let mut rng = Rng::of(&self.to_string());
        let light = Light::any(&mut rng);
        let mut scene =
            Scene { canvas: Canvas::new(frame.0, frame.1)?, rng, light, setting: self.setting };
        scene.landscape();
        match self.motif {
            Motif::Front => scene.front(),
            Motif::Pool => scene.pool(),
            Motif::Terrace => scene.terrace(),
            Motif::View => scene.view(),
            Motif::Double => scene.bedroom(1),
            Motif::Twin => scene.bedroom(2),
            Motif::Bathroom => scene.bathroom(),
        }
        let is_mirrored = scene.rng.below(2) == 0;
        scene.canvas.finish(is_mirrored)
    }
}

impl fmt::Display for Drawing {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let setting = SETTINGS[self.setting as usize];
        let motif = MOTIFS[self.motif as usize];
        write!(out, "{EDITION}-{}-{}-{}", setting.1, motif.1, self.variant)
    }
}

/// A drawing under way.
struct Scene {
    canvas: Canvas,
    rng: Rng,
    light: Light,
    setting: Setting,
}

/// Numbers that follow from a text.
pub struct Rng(blake3::OutputReader);

impl Rng {
    pub fn of(seed: &str) -> Self {
        Self(blake3::Hasher::new().update(seed.as_bytes()).finalize_xof())
    }

    /// `bound` is small, and not zero.
    pub fn below(&mut self, bound: usize) -> usize {
        let mut bytes = [0; 2];
        self.0.fill(&mut bytes);
        usize::from(u16::from_le_bytes(bytes)) % bound
    }

    fn between(&mut self, low: f32, high: f32) -> f32 {
        low + (high - low) * self.below(1_024) as f32 / 1_024.0
    }

    fn pick<T: Copy, const N: usize>(&mut self, choices: [T; N]) -> T {
        choices[self.below(N)]
    }
}
