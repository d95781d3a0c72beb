//! The geometry of the map: a square view of the earth, and the outlines that lie in it.
//!
//! The outlines are embedded (`server/web/map`, sources in its NOTICE). No tile server is asked.

use std::fmt::Write;
use std::sync::LazyLock;

/// The side of the view in the units of a path.
const SIDE: f64 = 1_000.0;
/// The least and the greatest side of a view, in degrees of latitude: about 1 km, and all Thailand.
const SPAN_MIN: f64 = 0.01;
const SPAN_MAX: f64 = 18.0;

static RINGS: LazyLock<Vec<Ring>> = LazyLock::new(|| {
    include_str!("../../../map/outlines.txt").lines().filter_map(Ring::of).collect()
});

/// Longitude and latitude in degrees.
pub type Point = (f64, f64);

struct Ring {
    is_province: bool,
    points: Vec<Point>,
}

/// Equirectangular, and true to scale at its centre.
#[derive(Debug, Clone, Copy)]
pub struct View {
    centre: Point,
    /// In degrees of latitude.
    span: f64,
}

impl Ring {
    /// A line has steps in thousandths of a degree.
    fn of(line: &str) -> Option<Self> {
        let (kind, steps) = line.split_once(' ')?;
        let mut steps = steps.split(' ').filter_map(|step| step.parse::<i32>().ok());
        let mut lon = 0;
        let mut lat = 0;
        let points = std::iter::from_fn(|| {
            (lon, lat) = (lon + steps.next()?, lat + steps.next()?);
            Some((f64::from(lon) / 1e3, f64::from(lat) / 1e3))
        });
        Some(Self { is_province: kind == "p", points: points.collect() })
    }
}

impl View {
    /// The smallest view with all points, times `factor`; `None` without points.
    pub fn around(points: impl IntoIterator<Item = Point>, factor: f64) -> Option<Self> {
        let corners = points.into_iter().map(|point| (point, point));
        let ((west, south), (east, north)) = corners.reduce(|(least, most), ((x, y), _)| {
            ((least.0.min(x), least.1.min(y)), (most.0.max(x), most.1.max(y)))
        })?;
        let centre = (west.midpoint(east), south.midpoint(north));
        let span = (north - south).max((east - west) * centre.1.to_radians().cos());
        Some(Self { centre, span }.zoomed(factor))
    }

    /// Also keeps the view on the globe.
    pub fn zoomed(self, factor: f64) -> Self {
        let centre = (self.centre.0.clamp(-150.0, 150.0), self.centre.1.clamp(-70.0, 70.0));
        Self { centre, span: (self.span * factor).clamp(SPAN_MIN, SPAN_MAX) }
    }

    /// Moved east and north by these parts of its side.
    pub fn moved(self, east: f64, north: f64) -> Self {
        let centre = (self.centre.0 + east * self.width(), self.centre.1 + north * self.span);
        Self { centre, ..self }.zoomed(1.0)
    }

    pub fn is_closest(self) -> bool {
        self.span < SPAN_MIN * 1.1
    }

    pub fn side_km(self) -> f64 {
        self.span * 111.2
    }

    /// As the API's `bbox`.
    pub fn bbox(self) -> String {
        let (lon, lat) = self.centre;
        let across = self.width() / 2.0;
        let up = self.span / 2.0;
        format!("{:.4},{:.4},{:.4},{:.4}", lon - across, lat - up, lon + across, lat + up)
    }

    /// From the top left corner, where the side is 1.
    pub fn place(self, (lon, lat): Point) -> (f64, f64) {
        (0.5 + (lon - self.centre.0) / self.width(), 0.5 - (lat - self.centre.1) / self.span)
    }

    /// The SVG path of the provinces, or of the neighbouring countries.
    pub fn path(self, of_provinces: bool) -> String {
        let mut path = String::new();
        for ring in RINGS.iter().filter(|ring| ring.is_province == of_provinces) {
            let points = self.visible(ring);
            if points.len() > 2 {
                for (at, (x, y)) in points.iter().enumerate() {
                    let command = if at == 0 { 'M' } else { ' ' };
                    // Writing to a string cannot fail.
                    let _ = write!(path, "{command}{:.0} {:.0}", x * SIDE, y * SIDE);
                }
                path.push('Z');
            }
        }
        path
    }

    /// Without the points that change nothing: too close to the last one, or beyond the same edge as
    /// both neighbours.
    fn visible(self, ring: &Ring) -> Vec<(f64, f64)> {
        let beyond = |(x, y): (f64, f64)| {
            u8::from(x < 0.0)
                | u8::from(x > 1.0) << 1
                | u8::from(y < 0.0) << 2
                | u8::from(y > 1.0) << 3
        };
        let mut kept: Vec<(f64, f64)> = Vec::new();
        let mut points = ring.points.iter().map(|point| self.place(*point)).peekable();
        while let Some(point) = points.next() {
            let is_idle = kept.last().zip(points.peek()).is_some_and(|(last, next)| {
                beyond(*last) & beyond(point) & beyond(*next) != 0
                    || (last.0 - point.0).abs() + (last.1 - point.1).abs() < 3.0 / SIDE
            });
            if !is_idle {
                kept.push(point);
            }
        }
        kept
    }

    /// In degrees of longitude.
    fn width(self) -> f64 {
        self.span / self.centre.1.to_radians().cos()
    }
}
