//! The areas of searches, and distances on the globe.

/// Upper bound for the micro-degrees of latitude in ten metres (90).
const E6_PER_10_M_MOST: u64 = 91;
/// Mean radius of the earth in metres (IUGG R₁).
const EARTH_M: f64 = 6_371_008.8;

/// The area of a search.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Area {
    /// Province code of DOPA, the Thai Department of Provincial Administration.
    Province(u8),
    /// Micro-degrees, inclusive; `west ≤ east`, `south ≤ north`.
    Box { west: i32, south: i32, east: i32, north: i32 },
    /// Within `radius_m` metres of a point.
    Circle { lat_e6: i32, lon_e6: i32, radius_m: u32 },
}

impl Area {
    /// West, south, east, north in micro-degrees. A circle that contains a pole or crosses the date
    /// line is cut off.
    #[must_use]
    #[allow(clippy::cast_possible_truncation)] // Clamped to the globe before the cast.
    pub fn bounds(self) -> (i32, i32, i32, i32) {
        match self {
            Self::Province(_) => (-180_000_000, -90_000_000, 180_000_000, 90_000_000),
            Self::Box { west, south, east, north } => (west, south, east, north),
            Self::Circle { lat_e6, lon_e6, radius_m } => {
                let (lat, lon) = (f64::from(lat_e6) / 1e6, f64::from(lon_e6) / 1e6);
                // Distances are rounded down to metres.
                let lat_span = ((f64::from(radius_m) + 2.0) / EARTH_M).to_degrees();
                let shrink = lat.to_radians().cos().max(0.01);
                let lon_span = lat_span / shrink;
                let e6 = |degrees: f64, most: f64| (degrees.clamp(-most, most) * 1e6) as i32;
                (
                    e6(lon - lon_span, 180.0),
                    e6(lat - lat_span, 90.0),
                    e6(lon + lon_span, 180.0),
                    e6(lat + lat_span, 90.0),
                )
            }
        }
    }

    /// `None` if a point lies outside the area. Otherwise its distance in metres from the centre,
    /// if the area has one.
    #[must_use]
    pub fn contains(self, province: u8, lat_e6: i32, lon_e6: i32) -> Option<Option<u32>> {
        match self {
            Self::Province(code) => (code == province).then_some(None),
            Self::Box { west, south, east, north } => {
                let inside = (south..=north).contains(&lat_e6) && (west..=east).contains(&lon_e6);
                inside.then_some(None)
            }
            Self::Circle { lat_e6: lat, lon_e6: lon, radius_m } => {
                // Most hotels that the grid squares add to the circle lie north or south of it.
                // Excluding them first saves the sines.
                let north = i64::from(lat_e6).abs_diff(i64::from(lat));
                if north / E6_PER_10_M_MOST > u64::from(radius_m) / 10 {
                    return None;
                }
                let distance = distance_m((lat, lon), (lat_e6, lon_e6));
                (distance <= radius_m).then_some(Some(distance))
            }
        }
    }
}

/// Great-circle distance (haversine) in metres; points are latitude and longitude in micro-degrees.
#[must_use]
#[allow(clippy::cast_possible_truncation, clippy::cast_sign_loss)] // At most 20,015,115 m.
pub fn distance_m(a: (i32, i32), b: (i32, i32)) -> u32 {
    let radians = |e6: i32| (f64::from(e6) / 1e6).to_radians();
    let (lat_a, lat_b) = (radians(a.0), radians(b.0));
    let half_lat = ((lat_b - lat_a) / 2.0).sin();
    let half_lon = ((radians(b.1) - radians(a.1)) / 2.0).sin();
    let chord = half_lat * half_lat + lat_a.cos() * lat_b.cos() * half_lon * half_lon;
    (2.0 * EARTH_M * chord.sqrt().clamp(0.0, 1.0).asin()) as u32
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bangkok_to_chiang_mai_is_about_580_km() {
        let distance = distance_m((13_756_331, 100_501_765), (18_787_747, 98_993_128));
        assert!((575_000..595_000).contains(&distance), "{distance}");
        assert_eq!(distance_m((13_756_331, 100_501_765), (13_756_331, 100_501_765)), 0);
    }

    #[test]
    fn a_circle_lies_within_its_bounds() {
        let area = Area::Circle { lat_e6: 7_880_000, lon_e6: 98_390_000, radius_m: 25_000 };
        let (west, south, east, north) = area.bounds();
        for (lat, lon) in [
            (south + 10, 98_390_000),
            (7_880_000, west + 10),
            (7_880_000, east - 10),
            (north - 10, 98_390_000),
        ] {
            let distance = distance_m((7_880_000, 98_390_000), (lat, lon));
            assert!((24_900..=25_010).contains(&distance), "{distance}");
        }
    }
}
