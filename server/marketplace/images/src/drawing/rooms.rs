//! The motifs indoors: bedrooms and bathrooms, with the landscape in their window.

use super::Scene;
use super::canvas::{Area, Colour, Point, SHADE, WHITE, WIDTH, rgb};
use super::grounds::ACCENTS;
use super::light::LAMP;

const FLOOR: f32 = 780.0;
const LINEN: Colour = rgb(0xfdfbf6);

impl Scene {
    /// Walls and floor; returns the colour of the wood.
    fn room(&mut self, window: Area) -> Colour {
        let wall = rgb(self.rng.pick([0xf4ecdd, 0xe4ebe4, 0xf1e1d3, 0xdfe7ee, 0xece8e1, 0xd9e3d2]));
        let wood = rgb(self.rng.pick([0xb98552, 0x8a5a38, 0xd2ab7c, 0x6f4a34]));
        let [x, y, width, height] = window;
        self.canvas.wall(window, wall.lighter(0.2), wall.darker(0.1));
        for share in [0.0, 0.5, 1.0] {
            self.canvas.rect([x + width * share - 5.0, y, 10.0, height], wood.darker(0.4));
        }
        for top in [y - 5.0, y + height - 5.0] {
            self.canvas.rect([x - 5.0, top, width + 10.0, 10.0], wood.darker(0.4));
        }
        self.planks(FLOOR, wood.lighter(0.15));
        self.canvas.rect([0.0, FLOOR - 16.0, WIDTH, 17.0], wall.lighter(0.6));
        let sun = [
            (x, FLOOR + 8.0),
            (x + width, FLOOR + 8.0),
            (x + width - 20.0, 960.0),
            (x - 190.0, 960.0),
        ];
        self.canvas.shape(&sun, self.light.sun.faint(0.16));
        wood
    }

    pub(super) fn bedroom(&mut self, beds: u8) {
        let left = self.rng.between(970.0, 1_030.0);
        let wood = self.room([left, 130.0, 1_420.0 - left, 600.0]);
        let accent = rgb(self.rng.pick(ACCENTS));
        for x in [left - 55.0, 1_390.0] {
            for fold in 0..5 {
                let cloth = accent.lighter(if fold % 2 == 0 { 0.55 } else { 0.42 });
                self.canvas.round([x + 19.0 * fold as f32, 104.0, 21.0, 668.0], 8.0, cloth);
            }
        }
        self.canvas.line((left - 70.0, 104.0), (1_495.0, 104.0), 9.0, wood.darker(0.4));
        if self.rng.below(2) == 0 {
            let panel =
                self.rng.pick([wood.lighter(0.25), accent.lighter(0.45), accent.darker(0.2)]);
            self.canvas.rect([170.0, 0.0, 620.0, FLOOR - 16.0], panel);
            for slat in 1..20 {
                self.canvas
                    .rect([170.0 + 31.0 * slat as f32, 0.0, 2.0, FLOOR - 16.0], SHADE.faint(0.1));
            }
        }
        let pictures = 1 + self.rng.below(3);
        for picture in 0..pictures {
            let width = 420.0 / pictures as f32;
            self.picture([280.0 + width * picture as f32, 200.0, width - 20.0, 180.0], accent);
        }
        self.canvas.shape(
            &[(130.0, 850.0), (830.0, 850.0), (950.0, 985.0), (10.0, 985.0)],
            accent.lighter(0.68),
        );
        if beds == 1 {
            self.nightstand(130.0, wood);
            self.nightstand(830.0, wood);
            self.bed((480.0, 260.0), wood, accent);
        } else {
            self.nightstand(480.0, wood);
            self.bed((255.0, 140.0), wood, accent);
            self.bed((705.0, 140.0), wood, accent);
        }
        let height = self.rng.between(280.0, 400.0);
        self.potted((1_390.0, 900.0), height);
        self.armchair((1_150.0, 890.0), wood, accent);
    }

    fn picture(&mut self, area: Area, accent: Colour) {
        let [x, y, width, height] = area;
        let right = x + width - 14.0;
        let bottom = y + height - 14.0;
        self.canvas.rect(area, rgb(0x3a2f2a));
        self.canvas.rect([x + 5.0, y + 5.0, width - 10.0, height - 10.0], LINEN);
        let sun = (x + width * self.rng.between(0.35, 0.65), y + 58.0);
        self.canvas.oval(sun, (22.0, 22.0), rgb(0xeab04a));
        for colour in [accent.lighter(0.5), accent] {
            let peak = (x + width * self.rng.between(0.2, 0.8), y + self.rng.between(70.0, 120.0));
            self.canvas.shape(&[(x + 14.0, bottom), peak, (right, bottom)], colour);
        }
    }

    /// Seen from its foot, by its middle and half its width.
    fn bed(&mut self, (x, half): Point, wood: Colour, accent: Colour) {
        let wide = half * 1.22;
        self.canvas.oval((x, 925.0), (wide + 30.0, 20.0), SHADE.faint(0.18));
        self.canvas.round(
            [x - half - 12.0, 470.0, 2.0 * half + 24.0, 300.0],
            22.0,
            wood.darker(0.15),
        );
        self.canvas.round([x - wide + 8.0, 850.0, 2.0 * wide - 16.0, 72.0], 8.0, wood.darker(0.3));
        let sheet = |top: f32, bottom: f32| {
            let reach = |y: f32| half + (wide - half) * (y - 640.0) / 140.0;
            [
                (x - reach(top), top),
                (x + reach(top), top),
                (x + reach(bottom), bottom),
                (x - reach(bottom), bottom),
            ]
        };
        self.canvas.round([x - wide, 762.0, 2.0 * wide, 126.0], 20.0, LINEN.darker(0.09));
        self.canvas.shape(&sheet(640.0, 780.0), LINEN);
        self.canvas.shape(&sheet(672.0, 690.0), LINEN.darker(0.06));
        self.canvas.shape(&sheet(728.0, 768.0), accent);
        let pillows: &[f32] = if half > 200.0 { &[-120.0, 120.0] } else { &[0.0] };
        for right in pillows {
            self.canvas.round([x + right - 104.0, 562.0, 208.0, 96.0], 32.0, LINEN.darker(0.04));
            self.canvas.round([x + right - 52.0, 594.0, 104.0, 74.0], 18.0, accent.lighter(0.15));
        }
    }

    fn nightstand(&mut self, x: f32, wood: Colour) {
        self.canvas.glow((x, 560.0), 190.0, LAMP.faint(0.55));
        for right in [-44.0, 44.0] {
            self.canvas.line((x + right, 760.0), (x + right, 812.0), 8.0, wood.darker(0.4));
        }
        self.canvas.round([x - 58.0, 680.0, 116.0, 92.0], 6.0, wood.darker(0.1));
        self.canvas.oval((x, 722.0), (6.0, 6.0), LAMP);
        self.canvas.oval((x, 650.0), (20.0, 32.0), rgb(0x4b5563));
        self.canvas.shape(
            &[(x - 30.0, 545.0), (x + 30.0, 545.0), (x + 48.0, 620.0), (x - 48.0, 620.0)],
            LAMP.lighter(0.5),
        );
    }

    fn armchair(&mut self, (x, y): Point, wood: Colour, accent: Colour) {
        self.canvas.oval((x, y), (115.0, 13.0), SHADE.faint(0.16));
        for side in [-1.0, 1.0] {
            self.canvas.line(
                (x + side * 66.0, y - 50.0),
                (x + side * 78.0, y),
                10.0,
                wood.darker(0.4),
            );
        }
        self.canvas.round([x - 80.0, y - 225.0, 160.0, 170.0], 44.0, accent.darker(0.1));
        self.canvas.round([x - 84.0, y - 100.0, 168.0, 56.0], 16.0, accent.lighter(0.15));
        for left in [-106.0, 70.0] {
            self.canvas.round([x + left, y - 142.0, 36.0, 98.0], 17.0, accent);
        }
    }

    pub(super) fn bathroom(&mut self) {
        let wood = self.room([740.0, 150.0, 620.0, 470.0]);
        let tile = rgb(self.rng.pick(ACCENTS)).lighter(0.5);
        let metal = rgb(self.rng.pick([0xb8923f, 0x4b5563]));
        self.canvas.rect([0.0, 0.0, 620.0, FLOOR], tile);
        for joint in 1..13 {
            self.canvas.rect([0.0, 62.0 * joint as f32, 620.0, 2.0], WHITE.faint(0.5));
            self.canvas.rect([(62.0 * joint as f32).min(618.0), 0.0, 2.0, FLOOR], WHITE.faint(0.5));
        }
        let corner = self.rng.pick([20.0, 150.0]);
        self.canvas.glow((310.0, 320.0), 290.0, LAMP.faint(0.45));
        self.canvas.round([170.0, 150.0, 280.0, 340.0], corner, metal);
        self.canvas.round([179.0, 159.0, 262.0, 322.0], corner - 8.0, rgb(0xdcebf0));
        self.canvas.line((250.0, 330.0), (340.0, 230.0), 12.0, WHITE.faint(0.7));
        self.canvas.curve([(310.0, 590.0), (305.0, 505.0), (345.0, 540.0)], 9.0, metal);
        self.canvas.round([215.0, 572.0, 190.0, 60.0], 26.0, LINEN);
        self.canvas.round([80.0, 620.0, 460.0, 150.0], 8.0, wood.darker(0.1));
        self.canvas.rect([100.0, 690.0, 420.0, 64.0], wood.darker(0.45));
        for left in [120.0, 250.0, 380.0] {
            self.canvas.round([left, 712.0, 115.0, 42.0], 16.0, LINEN.darker(0.04));
        }
        self.potted((480.0, 621.0), 130.0);
        self.canvas.oval((1_030.0, 905.0), (320.0, 24.0), SHADE.faint(0.18));
        self.canvas.line((1_290.0, 700.0), (1_290.0, 610.0), 11.0, metal);
        self.canvas.curve([(1_290.0, 610.0), (1_270.0, 555.0), (1_225.0, 610.0)], 11.0, metal);
        self.canvas.round([730.0, 690.0, 600.0, 215.0], 120.0, LINEN.darker(0.05));
        self.canvas.rect([730.0, 695.0, 600.0, 100.0], LINEN.darker(0.05));
        self.canvas.round([705.0, 676.0, 650.0, 34.0], 17.0, WHITE);
        self.canvas.round([830.0, 672.0, 110.0, 140.0], 9.0, tile.darker(0.25));
        self.potted((1_430.0, 930.0), 350.0);
    }
}
