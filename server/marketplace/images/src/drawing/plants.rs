//! Palms, trees, bushes and potted plants. Each stands on the middle of its foot.

use super::canvas::{Point, WIDTH, rgb};
use super::{Scene, Setting};

impl Scene {
    /// Whatever grows in this setting.
    pub(super) fn tree(&mut self, foot: Point, height: f32) {
        let is_palm = match self.setting {
            Setting::Beach => true,
            Setting::Mountain => false,
            Setting::City | Setting::River => self.rng.below(2) == 0,
        };
        if is_palm { self.palm(foot, height) } else { self.broadleaf(foot, height * 0.8) }
    }

    fn palm(&mut self, (x, y): Point, height: f32) {
        let lean = self.rng.between(-0.22, 0.22) * height;
        let top = (x + lean, y - height);
        let bark = self.light.on(0x8a6240);
        self.canvas.oval((x, y), (height * 0.12, height * 0.016), rgb(0).faint(0.12));
        self.canvas.curve([(x, y), (x, y - height * 0.55), top], height * 0.036, bark);
        for frond in 0..11 {
            let angle = -0.55 + 0.424 * frond as f32 + self.rng.between(-0.1, 0.1);
            let length = height * self.rng.between(0.34, 0.44);
            let tip =
                (top.0 + angle.cos() * length, top.1 - angle.sin() * length * 0.7 + length * 0.16);
            let middle = ((top.0 + tip.0) / 2.0, (top.1 + tip.1) / 2.0);
            let upper = (middle.0 - angle.sin() * length * 0.14, middle.1 - length * 0.4);
            let lower = (middle.0 + angle.sin() * length * 0.14, middle.1 - length * 0.1);
            let green = self.light.on(if frond % 2 == 0 { 0x24774a } else { 0x38955a });
            self.canvas.leaf([top, upper, lower, tip], green);
        }
        for right in [-0.018, 0.018] {
            let nut = (top.0 + right * height, top.1 + height * 0.02);
            self.canvas.oval(nut, (height * 0.02, height * 0.022), bark.darker(0.3));
        }
    }

    fn broadleaf(&mut self, (x, y): Point, height: f32) {
        let bark = self.light.on(0x6b4a33);
        self.canvas.oval((x, y), (height * 0.22, height * 0.025), rgb(0).faint(0.12));
        for right in [-0.14, 0.0, 0.15] {
            let branch = [(x, y), (x, y - height * 0.4), (x + right * height, y - height * 0.62)];
            self.canvas.curve(branch, height * 0.04, bark);
        }
        let green = self.light.on(self.rng.pick([0x2c7446, 0x3a8549, 0x2a6b50]));
        for blob in 0..22 {
            let angle = self.rng.between(0.0, 6.3);
            let far = self.rng.between(0.08, 0.25) * height;
            let centre = (x + angle.cos() * far, y - height * 0.72 + angle.sin() * far * 0.7);
            let radius = height * (0.15 - blob as f32 * 0.003);
            self.canvas.oval(
                centre,
                (radius, radius * 0.85),
                green.mix(self.light.on(0x8fc45a), blob as f32 * 0.02),
            );
        }
    }

    /// A row of bushes from one side to the other.
    pub(super) fn bushes(&mut self, y: f32, radius: f32) {
        let mut x = 0.0;
        while x < WIDTH + radius {
            let size = radius * self.rng.between(0.7, 1.35);
            let green = self.light.on(self.rng.pick([0x2c7446, 0x3a8549, 0x4c9650]));
            self.canvas.oval((x, y), (size * 1.2, size), green);
            x += radius * 1.2;
        }
    }

    pub(super) fn blossoms(&mut self, (x, y): Point, size: f32) {
        for (right, share) in [(-0.8, 0.7), (0.8, 0.75), (0.0, 1.0)] {
            let green = self.light.on(0x2f7d4a).darker(0.3 * (1.0 - share));
            self.canvas.oval(
                (x + right * size, y - size * share * 0.5),
                (size * share, size * share * 0.75),
                green,
            );
        }
        let petal = self.light.on(self.rng.pick([0xf0568c, 0xffd35c, 0xffffff, 0xff8552]));
        for _ in 0..14 {
            let at =
                (x + self.rng.between(-1.2, 1.2) * size, y - self.rng.between(0.1, 0.8) * size);
            self.canvas.oval(at, (size * 0.09, size * 0.09), petal);
        }
    }

    pub(super) fn potted(&mut self, (x, y): Point, height: f32) {
        let rim = (x, y - height * 0.28);
        for leaf in 0..9 {
            let angle = 0.6 + 0.24 * leaf as f32;
            let length = height * self.rng.between(0.55, 0.8);
            let at = |turn: f32, share: f32| {
                (
                    rim.0 + (angle + turn).cos() * length * share,
                    rim.1 - (angle + turn).sin() * length * share,
                )
            };
            let green = rgb(if leaf % 2 == 0 { 0x2b7049 } else { 0x449460 });
            self.canvas.leaf([rim, at(0.3, 0.7), at(-0.3, 0.7), at(0.0, 1.0)], green);
        }
        let wide = height * 0.15;
        let narrow = height * 0.11;
        let pot = [(x - wide, rim.1), (x + wide, rim.1), (x + narrow, y), (x - narrow, y)];
        self.canvas.oval((x, y), (wide * 1.3, wide * 0.18), rgb(0).faint(0.15));
        self.canvas.shape(&pot, rgb(self.rng.pick([0xc46f47, 0xf1ece2, 0x3d4654])));
    }
}
