//! The motifs outdoors: the house, the pool, the terrace and the view.

use super::canvas::{Area, Colour, HEIGHT, Point, SHADE, WHITE, WIDTH, rgb};
use super::light::LAMP;
use super::{Scene, Setting};

/// The colours of parasols, cushions and blankets.
pub const ACCENTS: [u32; 7] =
    [0xd9573f, 0x1f8a8a, 0xe3a72f, 0x2d5d9f, 0x8c3f63, 0x5d8a4e, 0xe98a6b];
const WALLS: [u32; 6] = [0xfbf6ec, 0xf3e2c3, 0xffffff, 0xf2cdb0, 0xdfe8e4, 0xf5dc95];
const ROOFS: [u32; 4] = [0xb5502f, 0x6a4530, 0x3f5560, 0x8f3a2c];
const TEAK: u32 = 0x9a6238;

impl Scene {
    pub(super) fn front(&mut self) {
        let middle = self.rng.between(620.0, 880.0);
        let ground = 850.0;
        let way = [
            (middle - 60.0, ground),
            (middle + 60.0, ground),
            (middle + 200.0, HEIGHT),
            (middle - 200.0, HEIGHT),
        ];
        self.canvas.shape(&way, self.light.on(0xe2d2b4));
        let half = if self.setting == Setting::City || self.rng.below(2) == 0 {
            self.block((middle, ground))
        } else {
            let wall = self.rng.pick([TEAK, 0xfbf6ec, 0xc08a56, 0xf3e2c3]);
            let roof = self.rng.pick(ROOFS);
            for (right, up, size) in [(-370.0, 30.0, 0.72), (370.0, 30.0, 0.72), (0.0, 0.0, 1.15)] {
                self.bungalow((middle + right, ground - up), size, wall, roof);
            }
            470.0
        };
        for side in [-1.0, 1.0] {
            let beyond = self.rng.between(70.0, 170.0);
            let height = self.rng.between(400.0, 560.0);
            self.tree((middle + side * (half + beyond), 900.0), height);
            self.blossoms((middle + side * 190.0, 872.0), 44.0);
            self.blossoms((middle + side * 420.0, 975.0), 62.0);
        }
    }

    /// A house of several floors; returns half its width.
    fn block(&mut self, (x, ground): Point) -> f32 {
        let is_tall = self.setting == Setting::City;
        let floors = if is_tall { 4 + self.rng.below(3) } else { 2 + self.rng.below(2) };
        let bays = if is_tall { 4 + self.rng.below(3) } else { 6 + self.rng.below(3) };
        let half = bays as f32 * 50.0 + 15.0;
        let top = ground - 125.0 - floors as f32 * 95.0;
        let wall = self.light.on(self.rng.pick(WALLS));
        let accent = self.light.on(self.rng.pick(ACCENTS));
        let roof = self.light.on(self.rng.pick(ROOFS));
        self.canvas.fade([x - half, top, 2.0 * half, ground - top], wall, wall.darker(0.08));
        if is_tall {
            self.canvas.rect([x - half - 14.0, top - 20.0, 2.0 * half + 28.0, 24.0], roof);
        } else {
            let eaves = [
                (x - half - 50.0, top),
                (x - half + 80.0, top - 100.0),
                (x + half - 80.0, top - 100.0),
                (x + half + 50.0, top),
            ];
            self.canvas.fade_shape(
                &eaves,
                (top - 100.0, roof.lighter(0.1)),
                (top, roof.darker(0.1)),
            );
        }
        self.canvas.rect([x - half, top, 2.0 * half, 12.0], SHADE.faint(0.15));
        let rail = self.rng.pick([wall.lighter(0.6), self.light.on(TEAK), accent]);
        for (floor, bay) in (0..floors).flat_map(|floor| (0..bays).map(move |bay| (floor, bay))) {
            let left = x - half + 32.0 + 100.0 * bay as f32;
            let y = top + 24.0 + 95.0 * floor as f32;
            self.window([left, y, 66.0, 66.0], wall.darker(0.25));
            self.canvas.rect([left - 9.0, y + 44.0, 84.0, 24.0], rail.faint(0.75));
            self.canvas.rect([left - 12.0, y + 66.0, 90.0, 7.0], wall.darker(0.2));
        }
        for bay in 0..bays {
            let left = x - half + 24.0 + 100.0 * bay as f32;
            self.window([left, ground - 92.0, 82.0, 92.0], wall.darker(0.45));
        }
        self.canvas.rect([x - 48.0, ground - 92.0, 96.0, 92.0], LAMP.mix(rgb(TEAK), 0.3));
        self.canvas.line((x, ground - 90.0), (x, ground - 2.0), 4.0, rgb(TEAK).darker(0.3));
        let awning = [
            (x - 135.0, ground - 86.0),
            (x - 105.0, ground - 124.0),
            (x + 105.0, ground - 124.0),
            (x + 135.0, ground - 86.0),
        ];
        self.canvas.shape(&awning, accent);
        self.canvas
            .rect([x - half - 20.0, ground - 2.0, 2.0 * half + 40.0, 14.0], wall.darker(0.25));
        half
    }

    /// A house with a steep gable.
    fn bungalow(&mut self, (x, y): Point, size: f32, wall: u32, roof: u32) {
        let at = |right: f32, up: f32| (x + right * size, y - up * size);
        let area = |right: f32, up: f32, width: f32, height: f32| {
            [x + right * size, y - up * size, width * size, height * size]
        };
        let wall = self.light.on(wall);
        let roof = self.light.on(roof);
        let wood = self.light.on(TEAK).darker(0.3);
        self.canvas.fade(area(-150.0, 190.0, 300.0, 165.0), wall.darker(0.18), wall);
        for (right, height) in [(-125.0, 76.0), (-35.0, 122.0), (55.0, 76.0)] {
            self.window(area(right, 150.0, 70.0, height), wood);
        }
        for right in [-165.0, -60.0, 50.0, 155.0] {
            self.canvas.rect(area(right, 30.0, 10.0, 32.0), wood);
        }
        self.canvas.rect(area(-180.0, 32.0, 360.0, 13.0), wood.lighter(0.15));
        self.canvas.shape(
            &[at(-205.0, 172.0), at(-125.0, 250.0), at(125.0, 250.0), at(205.0, 172.0)],
            roof,
        );
        self.canvas
            .shape(&[at(-120.0, 225.0), at(0.0, 385.0), at(120.0, 225.0)], wall.darker(0.12));
        for right in [-60.0, -30.0, 0.0, 30.0, 60.0] {
            self.canvas.line(
                at(0.0, 232.0),
                at(right, 335.0 - right.abs() * 0.9),
                3.0 * size,
                wood,
            );
        }
        for side in [-1.0, 1.0] {
            self.canvas.curve(
                [at(side * 142.0, 222.0), at(side * 62.0, 280.0), at(side * -14.0, 412.0)],
                19.0 * size,
                roof.darker(0.15),
            );
        }
    }

    fn window(&mut self, area: Area, frame: Colour) {
        let [x, y, width, height] = area;
        let (top, bottom) = if self.light.has_lamps && self.rng.below(4) > 0 {
            (LAMP, rgb(0xf5ad52))
        } else {
            (
                self.light.zenith.darker(0.45),
                self.light.zenith.mix(self.light.horizon, 0.4).darker(0.2),
            )
        };
        self.canvas.rect(area, frame);
        self.canvas.fade([x + 4.0, y + 4.0, width - 8.0, height - 8.0], top, bottom);
        self.canvas.rect([x + width / 2.0 - 1.5, y, 3.0, height], frame);
    }

    pub(super) fn pool(&mut self) {
        let deck = self.light.on(self.rng.pick([0xeadfc9, 0xc79a68, 0xd9d5cc]));
        self.railing(650.0);
        self.canvas.fade([0.0, 650.0, WIDTH, 350.0], deck.darker(0.08), deck);
        let water = rgb(self.rng.pick([0x22b8d6, 0x1fc0bd, 0x2b9fdd])).mix(self.light.water, 0.25);
        let left = self.rng.between(170.0, 330.0);
        let right = self.rng.between(1_170.0, 1_330.0);
        let rim = |by: f32| {
            [
                (left - by, 765.0 - by),
                (right + by, 765.0 - by),
                (right + 260.0 + 2.0 * by, HEIGHT),
                (left - 260.0 - 2.0 * by, HEIGHT),
            ]
        };
        self.canvas.shape(&rim(16.0), deck.lighter(0.55));
        self.canvas.fade_shape(
            &rim(0.0),
            (765.0, water.darker(0.15)),
            (HEIGHT, water.lighter(0.25)),
        );
        for _ in 0..34 {
            let x = self.rng.between(left, right - 90.0);
            let y = self.rng.between(785.0, 990.0);
            self.canvas.curve([(x, y), (x + 40.0, y + 9.0), (x + 85.0, y)], 3.5, WHITE.faint(0.35));
        }
        let accent = self.light.on(self.rng.pick(ACCENTS));
        let ring = (self.rng.between(400.0, 1_100.0), 885.0);
        for (radii, colour) in [((66.0, 25.0), accent.lighter(0.2)), ((32.0, 10.0), water)] {
            self.canvas.oval(ring, radii, colour);
        }
        for x in [110.0, 1_390.0] {
            let height = self.rng.between(430.0, 580.0);
            self.tree((x, 725.0), height);
            self.blossoms((x, 735.0), 46.0);
        }
        let first = self.rng.between(400.0, 520.0);
        for x in [first, first + 540.0] {
            self.parasol((x, 722.0), accent);
            self.lounger((x - 185.0, 728.0), accent);
            self.lounger((x + 25.0, 728.0), accent);
        }
    }

    fn parasol(&mut self, (x, y): Point, colour: Colour) {
        let top = (x, y - 270.0);
        let rim = y - 200.0;
        self.canvas.line((x, y), top, 6.0, self.light.on(TEAK).darker(0.2));
        for panel in 0..5 {
            let left = x - 150.0 + 60.0 * panel as f32;
            let cloth = if panel % 2 == 0 { colour } else { self.light.on(0xfffaf0) };
            self.canvas.shape(&[top, (left, rim), (left + 60.0, rim)], cloth);
            self.canvas.oval((left + 30.0, rim), (30.0, 9.0), cloth);
        }
    }

    /// From its left foot.
    fn lounger(&mut self, (x, y): Point, towel: Colour) {
        let wood = self.light.on(TEAK);
        let cloth = self.light.on(0xfffaf0);
        self.canvas.oval((x + 85.0, y + 2.0), (90.0, 7.0), SHADE.faint(0.15));
        for right in [45.0, 145.0] {
            self.canvas.line((x + right, y), (x + right, y - 24.0), 7.0, wood);
        }
        for (up, width, colour) in [(24.0, 8.0, wood), (34.0, 13.0, cloth)] {
            self.canvas.line((x, y - up - 44.0), (x + 48.0, y - up), width, colour);
            self.canvas.line((x + 48.0, y - up), (x + 160.0, y - up), width, colour);
        }
        self.canvas.rect([x + 105.0, y - 42.0, 34.0, 24.0], towel);
    }

    fn railing(&mut self, floor: f32) {
        let colour = self.light.on(self.rng.pick([TEAK, 0xffffff, 0x39424e]));
        self.canvas.rect([0.0, floor - 80.0, WIDTH, 80.0], WHITE.faint(0.14));
        self.canvas.rect([0.0, floor - 86.0, WIDTH, 9.0], colour);
        for post in 0..13 {
            self.canvas.rect([post as f32 * 125.0 - 3.0, floor - 80.0, 6.0, 80.0], colour);
        }
    }

    pub(super) fn terrace(&mut self) {
        self.railing(770.0);
        self.planks(770.0, self.light.on(0xb98552));
        let accent = self.light.on(self.rng.pick(ACCENTS));
        let wood = self.light.on(0x5e3d27);
        for (x, y) in
            [(self.rng.between(400.0, 470.0), 930.0), (self.rng.between(1_010.0, 1_080.0), 905.0)]
        {
            self.canvas.oval((x, y), (235.0, 20.0), SHADE.faint(0.16));
            for side in [-1.0, 1.0] {
                self.canvas.line((x + side * 215.0, y), (x + side * 232.0, y - 235.0), 13.0, wood);
                self.canvas.line((x + side * 130.0, y), (x + side * 136.0, y - 100.0), 11.0, wood);
                self.canvas.line(
                    (x + side * 130.0, y - 108.0),
                    (x + side * 212.0, y - 108.0),
                    24.0,
                    accent,
                );
                self.canvas.oval((x + side * 68.0, y - 184.0), (34.0, 7.0), WHITE);
                self.canvas.round(
                    [x + side * 32.0 - 8.0, y - 218.0, 16.0, 38.0],
                    4.0,
                    rgb(0xffb347),
                );
            }
            self.canvas.line((x, y - 4.0), (x, y - 150.0), 16.0, wood);
            self.canvas.oval((x, y), (55.0, 9.0), wood);
            self.canvas.round([x - 120.0, y - 182.0, 240.0, 62.0], 9.0, self.light.on(0xfffaf0));
            self.canvas.rect([x - 30.0, y - 182.0, 60.0, 62.0], accent);
            self.canvas.round([x - 8.0, y - 226.0, 16.0, 45.0], 6.0, wood.lighter(0.5));
            self.blossoms((x, y - 224.0), 17.0);
        }
        self.potted((80.0, 900.0), 330.0);
        self.potted((1_430.0, 960.0), 380.0);
        let sag = self.rng.between(200.0, 330.0);
        self.canvas.curve([(0.0, 60.0), (750.0, 60.0 + sag), (WIDTH, 60.0)], 3.0, wood);
        for lantern in 1..10 {
            let along = lantern as f32 / 10.0;
            let centre = (WIDTH * along, 88.0 + 2.0 * along * (1.0 - along) * sag);
            self.canvas.glow(
                centre,
                75.0,
                LAMP.faint(if self.light.has_lamps { 0.6 } else { 0.15 }),
            );
            self.canvas.oval(
                centre,
                (23.0, 28.0),
                if lantern % 2 == 0 { LAMP } else { accent.lighter(0.25) },
            );
        }
    }

    /// A wooden floor from this height down.
    pub(super) fn planks(&mut self, top: f32, wood: Colour) {
        self.canvas.fade([0.0, top, WIDTH, HEIGHT - top], wood.darker(0.15), wood);
        for plank in -9..=9 {
            let right = plank as f32 * 90.0;
            self.canvas.line(
                (750.0 + right, top + 2.0),
                (750.0 + right * 1.7, HEIGHT),
                2.0,
                SHADE.faint(0.13),
            );
        }
    }

    pub(super) fn view(&mut self) {
        let x = self.rng.between(650.0, 1_000.0);
        match self.setting {
            Setting::Beach | Setting::River => {
                let accent = self.light.on(self.rng.pick(ACCENTS));
                self.parasol((x, 920.0), accent);
                self.lounger((x - 185.0, 930.0), accent);
                self.lounger((x + 25.0, 930.0), accent);
            }
            Setting::Mountain => self.bungalow((x, 840.0), 0.5, TEAK, ROOFS[1]),
            Setting::City => {
                self.railing(880.0);
                self.planks(880.0, self.light.on(0xb98552));
                self.potted((140.0, 970.0), 420.0);
                return self.potted((1_380.0, 960.0), 300.0);
            }
        }
        for (x, y, height) in
            [(300.0, 930.0, 470.0), (130.0, 985.0, 700.0), (1_410.0, 960.0, 560.0)]
        {
            self.tree((x, y), height);
        }
    }
}
