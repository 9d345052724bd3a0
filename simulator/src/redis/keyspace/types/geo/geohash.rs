//! Positions on the Earth, and the grid that maps them to scores.

use alloc::vec::Vec;
use core::f64::consts::PI;
use core::ops::Range;

use libm::{asin, cos, sin, sqrt};

/// The bits of each coordinate in a score.
const BITS: u32 = 26;
const MAX_LONGITUDE: f64 = 180.0;
/// The limit of the Web Mercator projection.
const MAX_LATITUDE: f64 = 85.051_128_78;
const EARTH_RADIUS: f64 = 6_372_797.560_856;
/// Half of the projection's width, in metres.
const HALF_EQUATOR: f64 = 20_037_726.37;
const RADIANS_PER_DEGREE: f64 = PI / 180.0;

/// A position, in degrees.
#[derive(Clone, Copy, Default)]
pub(super) struct Point {
    pub(super) longitude: f64,
    pub(super) latitude: f64,
}

impl Point {
    /// Returns the centre of a score's cell.
    pub(super) fn of_score(score: f64) -> Self {
        let bits = score as u64;
        let gather = |bits: u64| (0..32).fold(0, |index, place| index | (bits >> (2 * place) & 1) << place);
        let cell = Cell {
            x: gather(bits >> 1),
            y: gather(bits),
            bits: BITS,
        };
        let middle = |edges: Range<f64>, max: f64| ((edges.start + edges.end) / 2.0).clamp(-max, max);
        Self {
            longitude: middle(cell.longitudes(), MAX_LONGITUDE),
            latitude: middle(cell.latitudes(), MAX_LATITUDE),
        }
    }

    pub(super) fn is_valid(self) -> bool {
        self.longitude.abs() <= MAX_LONGITUDE && self.latitude.abs() <= MAX_LATITUDE
    }

    pub(super) fn score(self) -> u64 {
        Cell::of(self, BITS, MAX_LATITUDE).interleaved()
    }

    /// Returns the standard geohash, whose latitudes reach the poles. Its last character carries no information.
    pub(super) fn geohash(self) -> Vec<u8> {
        let bits = Cell::of(self, BITS, 90.0).interleaved();
        let digits = (1..=10).map(|nth| b"0123456789bcdefghjkmnpqrstuvwxyz"[(bits >> (52 - 5 * nth) & 31) as usize]);
        digits.chain(*b"0").collect()
    }

    /// Returns the great-circle distance in metres, by the haversine formula.
    pub(super) fn distance(self, other: Self) -> f64 {
        let [from, to] = [self, other].map(|point| point.latitude * RADIANS_PER_DEGREE);
        let across = sin((other.longitude * RADIANS_PER_DEGREE - self.longitude * RADIANS_PER_DEGREE) / 2.0);
        if across == 0.0 {
            return EARTH_RADIUS * (to - from).abs();
        }
        let along = sin((to - from) / 2.0);
        let haversine = along * along + cos(from) * cos(to) * across * across;
        2.0 * EARTH_RADIUS * asin(sqrt(haversine.min(1.0)))
    }
}

/// An area around a centre, in metres.
#[derive(Clone, Copy)]
pub(super) enum Shape {
    Circle { radius: f64 },
    Rectangle { width: f64, height: f64 },
}

impl Shape {
    /// Returns the distance of a point from the centre, if it is inside.
    pub(super) fn distance_within(self, centre: Point, point: Point) -> Option<f64> {
        let distance = centre.distance(point);
        let corner = Point {
            longitude: centre.longitude,
            latitude: point.latitude,
        };
        let is_inside = match self {
            Self::Circle { radius } => distance <= radius,
            Self::Rectangle { width, height } => {
                centre.distance(corner) <= height / 2.0 && point.distance(corner) <= width / 2.0
            }
        };
        is_inside.then_some(distance)
    }

    /// Returns the scores of up to nine cells that cover the area. Their size and order are those of Redis, because
    /// they decide the order of an unsorted result.
    pub(super) fn covering_scores(self, centre: Point) -> Vec<Range<u64>> {
        let (half_width, half_height, reach) = match self {
            Self::Circle { radius } => (radius, radius, radius),
            Self::Rectangle { width, height } => {
                (width / 2.0, height / 2.0, sqrt(width * width + height * height) / 2.0)
            }
        };
        let rise = half_height / EARTH_RADIUS / RADIANS_PER_DEGREE;
        let widest_latitude = (centre.latitude.abs() + rise) * RADIANS_PER_DEGREE;
        let run = half_width / EARTH_RADIUS / cos(widest_latitude) / RADIANS_PER_DEGREE;
        let (west, east) = (centre.longitude - run, centre.longitude + run);
        let (south, north) = (centre.latitude - rise, centre.latitude + rise);

        let mut cell = Cell::of(centre, precision(reach, centre.latitude), MAX_LATITUDE);
        let is_too_fine = cell.neighbour(0, 1).latitudes().end < north
            || cell.neighbour(0, -1).latitudes().start > south
            || cell.neighbour(1, 0).longitudes().end < east
            || cell.neighbour(-1, 0).longitudes().start > west;
        if is_too_fine && cell.bits > 1 {
            cell = Cell::of(centre, cell.bits - 1, MAX_LATITUDE);
        }
        let is_beyond = |step: i64, edges: Range<f64>, min: f64, max: f64| {
            cell.bits > 1 && (step < 0 && edges.start < min || step > 0 && edges.end > max)
        };
        let mut scores = Vec::new();
        for (x, y) in [
            (0, 0),
            (0, 1),
            (0, -1),
            (1, 0),
            (-1, 0),
            (1, 1),
            (-1, 1),
            (1, -1),
            (-1, -1),
        ] {
            let is_needed =
                !is_beyond(x, cell.longitudes(), west, east) && !is_beyond(y, cell.latitudes(), south, north);
            let range = cell.neighbour(x, y).scores();
            if is_needed && !scores.contains(&range) {
                scores.push(range);
            }
        }
        scores
    }
}

/// Returns the bits of each coordinate for cells that are a few times as wide as `reach`.
fn precision(reach: f64, latitude: f64) -> u32 {
    let doublings = (0..32).take_while(|doublings| reach * f64::from(1_u32 << doublings) < HALF_EQUATOR);
    // Cells are narrower near the poles.
    let coarser = 1 + u32::from(latitude.abs() > 66.0) + u32::from(latitude.abs() > 80.0);
    (doublings.count() as u32).saturating_sub(coarser).clamp(1, BITS)
}

/// A cell of the grid that has `bits` bits for each coordinate.
#[derive(Clone, Copy)]
struct Cell {
    x: u64,
    y: u64,
    bits: u32,
}

impl Cell {
    fn of(point: Point, bits: u32, max_latitude: f64) -> Self {
        let index = |degrees: f64, max: f64| ((degrees + max) / (2.0 * max) * f64::from(1_u32 << bits)) as u64;
        Self {
            x: index(point.longitude, MAX_LONGITUDE),
            y: index(point.latitude, max_latitude),
            bits,
        }
    }

    /// Returns the cell at an offset to the east and north. The grid wraps around.
    fn neighbour(self, east: i64, north: i64) -> Self {
        let step = |index: u64, by| {
            if by == 0 {
                index
            } else {
                index.wrapping_add_signed(by) % (1 << self.bits)
            }
        };
        Self {
            x: step(self.x, east),
            y: step(self.y, north),
            ..self
        }
    }

    fn interleaved(self) -> u64 {
        let spread = |index: u64| (0..32).fold(0, |bits, place| bits | (index >> place & 1) << (2 * place));
        spread(self.x) << 1 | spread(self.y)
    }

    fn scores(self) -> Range<u64> {
        let shift = 2 * (BITS - self.bits);
        self.interleaved() << shift..(self.interleaved() + 1) << shift
    }

    fn longitudes(self) -> Range<f64> {
        self.edges(self.x, MAX_LONGITUDE)
    }

    fn latitudes(self) -> Range<f64> {
        self.edges(self.y, MAX_LATITUDE)
    }

    fn edges(self, index: u64, max: f64) -> Range<f64> {
        let edge = |index: u64| index as f64 / f64::from(1_u32 << self.bits) * (2.0 * max) - max;
        edge(index)..edge(index + 1)
    }
}
