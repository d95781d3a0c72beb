//! The few shapes that drawings are made of, on a sheet of 1,500 by 1,000 units.

use image::RgbImage;
use tiny_skia::{
    Color, FillRule, GradientStop, LineCap, LinearGradient, Paint, PathBuilder, Pixmap,
    RadialGradient, Rect, Shader, SpreadMode, Stroke, Transform,
};

pub const WIDTH: f32 = 1_500.0;
pub const HEIGHT: f32 = 1_000.0;

pub type Point = (f32, f32);
/// Left, top, width and height.
pub type Area = [f32; 4];

/// Red, green, blue and opacity, each from 0 to 1.
#[derive(Debug, Clone, Copy)]
pub struct Colour([f32; 4]);

/// From `0xRRGGBB`.
pub const fn rgb(hex: u32) -> Colour {
    let [_, red, green, blue] = hex.to_be_bytes();
    Colour([red as f32 / 255.0, green as f32 / 255.0, blue as f32 / 255.0, 1.0])
}

pub const WHITE: Colour = rgb(0xffffff);
pub const SHADE: Colour = rgb(0x141c30);

impl Colour {
    /// With this share of the other.
    pub fn mix(self, other: Self, share: f32) -> Self {
        Self([0, 1, 2, 3].map(|at| self.0[at] + (other.0[at] - self.0[at]) * share))
    }

    pub fn darker(self, share: f32) -> Self {
        self.mix(SHADE, share)
    }

    pub fn lighter(self, share: f32) -> Self {
        self.mix(WHITE, share)
    }

    pub fn faint(self, opacity: f32) -> Self {
        Self([self.0[0], self.0[1], self.0[2], opacity])
    }

    fn skia(self) -> Color {
        let [red, green, blue, opacity] = self.0.map(|part| part.clamp(0.0, 1.0));
        Color::from_rgba(red, green, blue, opacity).unwrap_or(Color::BLACK)
    }
}

/// A shape without an area is left out.
pub struct Canvas {
    pixmap: Pixmap,
    scale: Transform,
}

impl Canvas {
    pub fn new(width: u32, height: u32) -> Option<Self> {
        let scale = Transform::from_scale(width as f32 / WIDTH, height as f32 / HEIGHT);
        Some(Self { pixmap: Pixmap::new(width, height)?, scale })
    }

    pub fn finish(self, is_mirrored: bool) -> Option<RgbImage> {
        let width = self.pixmap.width();
        let height = self.pixmap.height();
        let samples = self.pixmap.pixels().iter().flat_map(|it| [it.red(), it.green(), it.blue()]);
        let mut image = RgbImage::from_raw(width, height, samples.collect())?;
        if is_mirrored {
            image::imageops::flip_horizontal_in_place(&mut image);
        }
        Some(image)
    }

    pub fn rect(&mut self, area: Area, colour: Colour) {
        self.fill(rounded(area, 0.0), Some(Shader::SolidColor(colour.skia())));
    }

    pub fn round(&mut self, area: Area, radius: f32, colour: Colour) {
        self.fill(rounded(area, radius), Some(Shader::SolidColor(colour.skia())));
    }

    pub fn oval(&mut self, centre: Point, radii: Point, colour: Colour) {
        self.fill(oval(centre, radii), Some(Shader::SolidColor(colour.skia())));
    }

    pub fn shape(&mut self, corners: &[Point], colour: Colour) {
        self.fill(polygon(corners), Some(Shader::SolidColor(colour.skia())));
    }

    /// A rectangle whose colour changes from top to bottom.
    pub fn fade(&mut self, area: Area, top: Colour, bottom: Colour) {
        self.fill(rounded(area, 0.0), downwards((area[1], top), (area[1] + area[3], bottom)));
    }

    /// The same for any shape, between two heights.
    pub fn fade_shape(&mut self, corners: &[Point], top: (f32, Colour), bottom: (f32, Colour)) {
        self.fill(polygon(corners), downwards(top, bottom));
    }

    /// Light that fades towards its rim.
    pub fn glow(&mut self, centre: Point, radius: f32, colour: Colour) {
        let middle = centre.into();
        let stops = stops(colour, colour.faint(0.0));
        let pad = SpreadMode::Pad;
        let same = Transform::identity();
        let shader = RadialGradient::new(middle, 0.0, middle, radius, stops, pad, same);
        self.fill(oval(centre, (radius, radius)), shader);
    }

    pub fn line(&mut self, from: Point, to: Point, width: f32, colour: Colour) {
        self.curve([from, from, to], width, colour);
    }

    /// From the first point to the last, bent towards the second.
    pub fn curve(&mut self, [from, by, to]: [Point; 3], width: f32, colour: Colour) {
        let mut path = PathBuilder::new();
        path.move_to(from.0, from.1);
        path.quad_to(by.0, by.1, to.0, to.1);
        let paint = Paint { shader: Shader::SolidColor(colour.skia()), ..Paint::default() };
        let stroke = Stroke { width, line_cap: LineCap::Round, ..Stroke::default() };
        if let Some(path) = path.finish() {
            self.pixmap.stroke_path(&path, &paint, &stroke, self.scale, None);
        }
    }

    /// The area between two such curves from the first point to the last.
    pub fn leaf(&mut self, [from, by, back_by, to]: [Point; 4], colour: Colour) {
        let mut path = PathBuilder::new();
        path.move_to(from.0, from.1);
        path.quad_to(by.0, by.1, to.0, to.1);
        path.quad_to(back_by.0, back_by.1, from.0, from.1);
        self.fill(path, Some(Shader::SolidColor(colour.skia())));
    }

    /// Everything but an opening.
    pub fn wall(&mut self, opening: Area, top: Colour, bottom: Colour) {
        let mut path = rounded([0.0, 0.0, WIDTH, HEIGHT], 0.0);
        if let Some(opening) = rounded(opening, 0.0).finish() {
            path.push_path(&opening);
        }
        self.fill(path, downwards((0.0, top), (HEIGHT, bottom)));
    }

    fn fill(&mut self, path: PathBuilder, shader: Option<Shader<'static>>) {
        if let Some((path, shader)) = path.finish().zip(shader) {
            let paint = Paint { shader, ..Paint::default() };
            self.pixmap.fill_path(&path, &paint, FillRule::EvenOdd, self.scale, None);
        }
    }
}

fn rounded([left, top, width, height]: Area, radius: f32) -> PathBuilder {
    let right = left + width;
    let bottom = top + height;
    let radius = radius.min(width / 2.0).min(height / 2.0);
    let mut path = PathBuilder::new();
    path.move_to(left + radius, top);
    path.line_to(right - radius, top);
    path.quad_to(right, top, right, top + radius);
    path.line_to(right, bottom - radius);
    path.quad_to(right, bottom, right - radius, bottom);
    path.line_to(left + radius, bottom);
    path.quad_to(left, bottom, left, bottom - radius);
    path.line_to(left, top + radius);
    path.quad_to(left, top, left + radius, top);
    path.close();
    path
}

fn oval((x, y): Point, (across, down): Point) -> PathBuilder {
    let mut path = PathBuilder::new();
    if let Some(bounds) = Rect::from_xywh(x - across, y - down, 2.0 * across, 2.0 * down) {
        path.push_oval(bounds);
    }
    path
}

fn polygon(corners: &[Point]) -> PathBuilder {
    let mut path = PathBuilder::new();
    for (at, &(x, y)) in corners.iter().enumerate() {
        if at == 0 { path.move_to(x, y) } else { path.line_to(x, y) }
    }
    path.close();
    path
}

fn stops(first: Colour, last: Colour) -> Vec<GradientStop> {
    vec![GradientStop::new(0.0, first.skia()), GradientStop::new(1.0, last.skia())]
}

fn downwards(top: (f32, Colour), bottom: (f32, Colour)) -> Option<Shader<'static>> {
    let from = (0.0, top.0).into();
    let to = (0.0, bottom.0).into();
    LinearGradient::new(from, to, stops(top.1, bottom.1), SpreadMode::Pad, Transform::identity())
}
