//! What lies behind every motif: the sky, and the sea, a city, mountains or a river.

use super::canvas::{Colour, HEIGHT, Point, WHITE, WIDTH, rgb};
use super::light::LAMP;
use super::{Scene, Setting};

pub const HORIZON: f32 = 520.0;

impl Scene {
    pub(super) fn landscape(&mut self) {
        let sun_x = self.sky();
        match self.setting {
            Setting::Beach => self.sea(sun_x),
            Setting::City => self.city(),
            Setting::Mountain => self.mountains(),
            Setting::River => self.river(sun_x),
        }
    }

    /// Returns where the sun stands.
    fn sky(&mut self) -> f32 {
        let light = self.light;
        self.canvas.rect([-9.0, -9.0, WIDTH + 18.0, HEIGHT + 18.0], light.horizon);
        self.canvas.fade([0.0, 0.0, WIDTH, HORIZON], light.zenith, light.horizon);
        let sun = (self.rng.between(150.0, 1_350.0), light.sun_y);
        self.canvas.glow(sun, 330.0, light.sun.faint(0.5));
        self.canvas.oval(sun, (44.0, 44.0), light.sun);
        for _ in 0..2 + self.rng.below(4) {
            let x = self.rng.between(-60.0, 1_400.0);
            let y = self.rng.between(70.0, 330.0);
            let size = self.rng.between(0.6, 1.3);
            let sky = light.zenith.mix(light.horizon, y / HORIZON);
            let colour =
                sky.mix(light.horizon.lighter(0.6), if light.has_lamps { 0.3 } else { 0.8 });
            self.canvas.round([x, y, 260.0 * size, 40.0 * size], 22.0 * size, colour);
            for (along, radius) in [(70.0, 36.0), (128.0, 50.0), (186.0, 30.0)] {
                let centre = (x + along * size, y + (36.0 - radius * 0.8) * size);
                self.canvas.oval(centre, (radius * size, radius * size * 0.8), colour);
            }
        }
        sun.0
    }

    /// Hills from one side to the other that rise about `height` above `base`.
    pub(super) fn ridge(&mut self, base: f32, height: f32, top: Colour, foot: Colour) {
        let waves = [(230.0, 0.5), (97.0, 0.22), (41.0, 0.06)];
        let waves = waves.map(|(length, share)| {
            (length * self.rng.between(0.8, 1.3), share, self.rng.between(0.0, 6.3))
        });
        let rise = |x: f32| waves.iter().map(|it| (x / it.0 + it.2).sin() * it.1).sum::<f32>();
        let line = (0..=100).map(|step| step as f32 * 15.0);
        let mut corners: Vec<Point> = line.map(|x| (x, base - height * (0.8 + rise(x)))).collect();
        corners.extend([(WIDTH, HEIGHT), (0.0, HEIGHT)]);
        self.canvas.fade_shape(&corners, (base - height * 1.3, top), (base + 60.0, foot));
    }

    fn water(&mut self, top: f32, colour: Colour, sun_x: f32) {
        let far = colour.darker(0.15).mix(self.light.horizon, 0.25);
        self.canvas.fade([0.0, top, WIDTH, 260.0], far, colour.lighter(0.25));
        self.canvas.rect([0.0, top + 258.0, WIDTH, HEIGHT], colour.lighter(0.25));
        for at in 0..60 {
            let down = self.rng.between(6.0, 300.0);
            let (x, shine) = match at % 3 {
                0 => (sun_x + self.rng.between(-0.4, 0.3) * (down + 80.0), 0.5),
                _ => (self.rng.between(0.0, WIDTH), 0.2),
            };
            let ripple = [x, top + down, 24.0 + down * 0.3, 2.5 + down / 90.0];
            self.canvas.round(ripple, 3.0, self.light.sun.faint(shine));
        }
    }

    fn sea(&mut self, sun_x: f32) {
        for haze in [0.65, 0.55, 0.4, 0.25] {
            let x = self.rng.between(0.0, WIDTH);
            let half = self.rng.between(50.0, 190.0);
            let height = self.rng.between(60.0, 190.0);
            let colour = self.light.far(0x2f6b55, haze);
            self.canvas.oval((x, HORIZON + 20.0), (half * 0.6, height), colour);
            self.canvas.oval((x + half * 0.6, HORIZON + 20.0), (half, height * 0.55), colour);
        }
        self.water(HORIZON, self.light.water, sun_x);
        let boat = (self.rng.between(100.0, 1_400.0), HORIZON + 60.0);
        self.boat(boat, 0.5);
        let sand = self.light.on(0xf4e0b5);
        let slope = self.rng.between(-0.06, 0.06);
        for (top, colour) in [(716.0, WHITE.faint(0.7)), (734.0, sand.darker(0.08)), (756.0, sand)]
        {
            let shore = |x: f32| (x, top + (x - 750.0) * slope + (x / 130.0).sin() * 9.0);
            let mut corners: Vec<Point> = (0..=60).map(|step| shore(step as f32 * 25.0)).collect();
            corners.extend([(WIDTH, HEIGHT), (0.0, HEIGHT)]);
            self.canvas.shape(&corners, colour);
        }
    }

    /// A long-tail boat with its middle at the waterline.
    pub(super) fn boat(&mut self, (x, y): Point, size: f32) {
        let at = |right: f32, up: f32| (x + right * size, y - up * size);
        let wood = self.light.on(0x7a4526);
        let awning = self.rng.pick([0xd9483b, 0xf2b134, 0x2b6cb0]);
        self.canvas.oval(at(0.0, -8.0), (105.0 * size, 7.0 * size), rgb(0).faint(0.15));
        for right in [-50.0, 25.0] {
            self.canvas.line(at(right, 5.0), at(right, 52.0), 4.0 * size, wood);
        }
        let roof = [at(-62.0, 48.0), at(-52.0, 62.0), at(27.0, 62.0), at(37.0, 48.0)];
        self.canvas.shape(&roof, self.light.on(awning));
        self.canvas
            .leaf([at(-115.0, 26.0), at(40.0, -10.0), at(50.0, -70.0), at(135.0, 62.0)], wood);
    }

    fn city(&mut self) {
        for (base, tallest, haze) in
            [(620.0, 400.0, 0.7), (690.0, 380.0, 0.45), (780.0, 300.0, 0.2)]
        {
            let mut x = self.rng.between(-60.0, 0.0);
            while x < WIDTH {
                let width = self.rng.between(60.0, 135.0);
                let height = self.rng.between(0.35, 1.0) * tallest;
                let colour =
                    self.light.far(self.rng.pick([0x4a6285, 0x5d7396, 0x7d8597, 0x3f5573]), haze);
                self.tower([x, base - height, width, height], colour, haze < 0.6);
                x += width + self.rng.between(-6.0, 26.0);
            }
        }
        self.canvas.rect([0.0, 770.0, WIDTH, 230.0], self.light.on(0x3f7a52));
        self.bushes(775.0, 42.0);
    }

    fn tower(&mut self, [x, y, width, height]: [f32; 4], colour: Colour, has_windows: bool) {
        self.canvas.rect([x, y, width, HEIGHT - y], colour);
        self.canvas.rect([x + width * 0.78, y, width * 0.22, HEIGHT - y], colour.darker(0.1));
        if self.rng.below(3) == 0 {
            self.canvas.rect([x + width * 0.25, y - 22.0, width * 0.5, 23.0], colour);
            self.canvas.line((x + width / 2.0, y), (x + width / 2.0, y - 66.0), 4.0, colour);
        }
        let rows = if has_windows { (height / 26.0) as usize } else { 0 };
        for (row, column) in (0..rows).flat_map(|row| (0..3).map(move |column| (row, column))) {
            let is_lit = self.light.has_lamps && self.rng.below(5) < 2;
            let left = x + width * (0.1 + 0.22 * column as f32);
            let top = y + 14.0 + 26.0 * row as f32;
            let glass = if is_lit { LAMP.faint(0.85) } else { self.light.horizon.faint(0.25) };
            self.canvas.rect([left, top, width * 0.15, 12.0], glass);
        }
    }

    fn mountains(&mut self) {
        let green = self.rng.pick([0x2f7050, 0x3c7a45, 0x28665c]);
        for (base, height, haze) in
            [(450.0, 170.0, 0.72), (540.0, 150.0, 0.5), (640.0, 120.0, 0.26)]
        {
            let top = self.light.far(green, haze);
            let mist = self.light.far(green, haze + 0.24);
            self.ridge(base, height, top, mist.lighter(0.15));
        }
        for (step, colour) in [0x6fae4e, 0x86bd55, 0x5fa048, 0x79b650].into_iter().enumerate() {
            let colour = self.light.on(colour);
            self.ridge(740.0 + 75.0 * step as f32, 42.0, colour.lighter(0.1), colour.darker(0.12));
        }
    }

    fn river(&mut self, sun_x: f32) {
        let hills = self.light.far(0x3c7a55, 0.68);
        self.ridge(500.0, 70.0, hills, hills.lighter(0.15));
        let x = self.rng.between(200.0, 1_300.0);
        for (right, size) in [(-150.0, 0.55), (150.0, 0.55), (0.0, 1.0)] {
            self.chedi((x + right, 545.0), size);
        }
        self.bushes(548.0, 26.0);
        self.water(556.0, self.light.water.mix(rgb(0x5f9a86), 0.45), sun_x);
        let boat = (self.rng.between(150.0, 1_350.0), 660.0);
        self.boat(boat, 0.9);
        let bank = self.light.on(0x6aa84f);
        self.ridge(800.0, 22.0, bank, bank.darker(0.12));
    }

    /// A bell-shaped stupa on the middle of its foot.
    fn chedi(&mut self, (x, y): Point, size: f32) {
        let gold =
            self.light.far(0xe3a82b, 0.12).mix(LAMP, if self.light.has_lamps { 0.5 } else { 0.0 });
        let spire = [
            (x - 17.0 * size, y - 165.0 * size),
            (x, y - 330.0 * size),
            (x + 17.0 * size, y - 165.0 * size),
        ];
        self.canvas.shape(&spire, gold);
        self.canvas.round(
            [x - 24.0 * size, y - 182.0 * size, 48.0 * size, 24.0 * size],
            3.0,
            gold.darker(0.1),
        );
        self.canvas.oval((x, y - 95.0 * size), (54.0 * size, 72.0 * size), gold);
        for step in 0..4 {
            let half = (62.0 + 13.0 * step as f32) * size;
            let up = (92.0 - 23.0 * step as f32) * size;
            let colour = gold.darker(if step % 2 == 0 { 0.12 } else { 0.02 });
            self.canvas.round([x - half, y - up, 2.0 * half, 25.0 * size], 6.0, colour);
        }
    }
}
