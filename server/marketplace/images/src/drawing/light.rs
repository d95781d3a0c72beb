//! The times of day, and what they do to colours.

use super::Rng;
use super::canvas::{Colour, rgb};

/// The light of a lamp.
pub const LAMP: Colour = rgb(0xffd98a);

#[derive(Debug, Clone, Copy)]
pub struct Light {
    pub zenith: Colour,
    pub horizon: Colour,
    pub sun: Colour,
    /// How far down the sheet the sun stands.
    pub sun_y: f32,
    pub water: Colour,
    /// Things outdoors take on a share of this colour.
    tint: (Colour, f32),
    pub has_lamps: bool,
}

/// Zenith, horizon, sun, water and tint; the share of the tint; the sun's place.
const TIMES: [([u32; 5], f32, f32); 7] = [
    ([0x2f8fdd, 0xcdeefb, 0xfffbe6, 0x13a9c4, 0xffffff], 0.0, 150.0),
    ([0x4aa6e8, 0xe6f6f7, 0xffffff, 0x1fbdb8, 0xffffff], 0.03, 120.0),
    ([0x6db3e3, 0xffeccb, 0xfff6d5, 0x3aaec0, 0xffe2b0], 0.1, 290.0),
    ([0x7f9fd6, 0xffd9c7, 0xfff3df, 0x5a9fbd, 0xe7b3b0], 0.14, 380.0),
    ([0x5b86c0, 0xffc878, 0xfff0b8, 0x3b8fa8, 0xd98a4a], 0.18, 400.0),
    ([0x4d4b97, 0xff9d66, 0xffe3a1, 0x4f6a9e, 0x5c3566], 0.32, 440.0),
    ([0x17285c, 0x8f7fb8, 0xf6f1dc, 0x274a85, 0x1b2559], 0.42, 170.0),
];

impl Light {
    pub fn any(rng: &mut Rng) -> Self {
        let (colours, share, sun_y) = rng.pick(TIMES);
        let [zenith, horizon, sun, water, tint] = colours.map(rgb);
        Self { zenith, horizon, sun, sun_y, water, tint: (tint, share), has_lamps: share > 0.3 }
    }

    /// A colour outdoors.
    pub fn on(self, hex: u32) -> Colour {
        rgb(hex).mix(self.tint.0, self.tint.1)
    }

    /// The same behind a share of haze.
    pub fn far(self, hex: u32, haze: f32) -> Colour {
        self.on(hex).mix(self.horizon.mix(self.zenith, 0.35), haze)
    }
}
