//! `GEOSEARCH`, `GEORADIUS` and their variants.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use quorate::resp::Value;

use super::geohash::{Point, Shape};
use super::{coordinates, distance, parse_point, parse_unit, point_of};
use crate::redis::keyspace::convert::*;
use crate::redis::keyspace::{BTreeSet, CommandResult, Db, Item};

/// Executes a search in `key`. `target` is the destination of `GEOSEARCHSTORE`, and `args` follow the keys.
pub(super) fn run(db: &mut Db<'_>, name: &str, key: &[u8], target: Option<&[u8]>, args: &[&[u8]]) -> CommandResult {
    let set = db.get::<BTreeSet>(key)?;
    let search = Search::parse(name, set, target, args)?;
    let found = search.find(set);
    let Some(target) = search.target else {
        return Ok(array(found.iter().map(|found| search.describe(found, db.resp3))));
    };
    let score = |found: &Found| {
        if search.stores_distance {
            found.distance
        } else {
            found.score
        }
    };
    let set = BTreeSet::from_iter(found.iter().map(|found| (score(found), found.member.clone())));
    Ok(db.store(target, set.len(), set))
}

#[derive(Default)]
struct Search<'a> {
    centre: Option<Point>,
    /// The area, and the length in metres of the unit that it was given in.
    area: Option<(Shape, f64)>,
    descending: Option<bool>,
    limit: Option<usize>,
    any: bool,
    with_distance: bool,
    with_hash: bool,
    with_coordinates: bool,
    target: Option<&'a [u8]>,
    stores_distance: bool,
}

struct Found {
    member: Item,
    score: f64,
    distance: f64,
}

impl<'a> Search<'a> {
    fn parse(name: &str, set: Option<&BTreeSet>, target: Option<&'a [u8]>, args: &[&'a [u8]]) -> Result<Self, String> {
        let mut search = Self {
            target,
            ..Self::default()
        };
        let options = match args {
            _ if name.starts_with("geosearch") => args,
            // Without the key, the area is not checked.
            [_, _, _, options @ ..] if name.contains("bymember") && set.is_none() => options,
            [member, radius, unit, options @ ..] if name.contains("bymember") => {
                search.centre = Some(locate(set, member)?);
                search.area = Some(parse_circle(radius, unit)?);
                options
            }
            [longitude, latitude, radius, unit, options @ ..] => {
                search.centre = Some(parse_point(longitude, latitude)?);
                search.area = Some(parse_circle(radius, unit)?);
                options
            }
            _ => return Err(SYNTAX.into()),
        };
        search.parse_options(name, set, options)?;
        search.check(name)?;
        Ok(search)
    }

    fn parse_options(&mut self, name: &str, set: Option<&BTreeSet>, mut words: &[&'a [u8]]) -> Result<(), String> {
        let (is_search, may_store) = (
            name.starts_with("geosearch"),
            matches!(name, "georadius" | "georadiusbymember"),
        );
        let (mut from_member, mut from_point, mut by_radius, mut by_box) = (false, false, false, false);
        while let Some(word) = words.split_off_first() {
            match (&word.to_ascii_lowercase()[..], words) {
                (b"withdist", _) => self.with_distance = true,
                (b"withhash", _) => self.with_hash = true,
                (b"withcoord", _) => self.with_coordinates = true,
                (b"any", _) => self.any = true,
                (b"asc", _) => self.descending = Some(false),
                (b"desc", _) => self.descending = Some(true),
                (b"count", [limit, rest @ ..]) => {
                    self.limit = Some(int(limit).and(at_least(limit, 1, "ERR COUNT must be > 0"))?);
                    words = rest;
                }
                (option @ (b"store" | b"storedist"), [key, rest @ ..]) if may_store => {
                    self.target = Some(*key);
                    self.stores_distance = option == b"storedist";
                    words = rest;
                }
                (b"storedist", _) if name == "geosearchstore" => self.stores_distance = true,
                (b"frommember", [member, rest @ ..]) if is_search && !from_point => {
                    self.centre = Some(locate(set, member)?);
                    from_member = true;
                    words = rest;
                }
                (b"fromlonlat", [longitude, latitude, rest @ ..]) if is_search && !from_member => {
                    self.centre = Some(parse_point(longitude, latitude)?);
                    from_point = true;
                    words = rest;
                }
                (b"byradius", [radius, unit, rest @ ..]) if is_search && !by_box => {
                    self.area = Some(parse_circle(radius, unit)?);
                    by_radius = true;
                    words = rest;
                }
                (b"bybox", [width, height, unit, rest @ ..]) if is_search && !by_radius => {
                    self.area = Some(parse_rectangle(width, height, unit)?);
                    by_box = true;
                    words = rest;
                }
                _ => return Err(SYNTAX.into()),
            }
        }
        Ok(())
    }

    fn check(&self, name: &str) -> Result<(), String> {
        let (is_search, command) = (name.starts_with("geosearch"), name.to_uppercase());
        Err(if self.target.is_some() && self.has_details() {
            let what = if is_search {
                &command
            } else {
                "STORE option in GEORADIUS"
            };
            format!("ERR {what} is not compatible with WITHDIST, WITHHASH and WITHCOORD options")
        } else if is_search && self.centre.is_none() {
            format!("ERR exactly one of FROMMEMBER or FROMLONLAT can be specified for {command}")
        } else if is_search && self.area.is_none() {
            format!("ERR exactly one of BYRADIUS and BYBOX can be specified for {command}")
        } else if self.any && self.limit.is_none() {
            "ERR the ANY argument requires COUNT argument".into()
        } else {
            return Ok(());
        })
    }

    fn has_details(&self) -> bool {
        self.with_distance || self.with_hash || self.with_coordinates
    }

    fn find(&self, set: Option<&BTreeSet>) -> Vec<Found> {
        let (Some(set), Some(centre), Some((shape, unit))) = (set, self.centre, self.area) else {
            return Vec::new();
        };
        let rank = |bound: u64| set.partition_point(|score, _| score < bound as f64);
        let cells = shape.covering_scores(centre).into_iter();
        let candidates = cells.flat_map(|scores| set.range(rank(scores.start)..rank(scores.end)));
        let inside = candidates.filter_map(|(score, member)| {
            Some(Found {
                distance: shape.distance_within(centre, Point::of_score(score))? / unit,
                member: member.clone(),
                score,
            })
        });
        let limit = self.limit.unwrap_or(usize::MAX);
        let mut found = Vec::from_iter(inside.take(if self.any { limit } else { usize::MAX }));
        // A count without `ANY` asks for the nearest.
        if let Some(descending) = self.descending.or((self.limit.is_some() && !self.any).then_some(false)) {
            let sign = if descending { -1.0 } else { 1.0 };
            found.sort_by(|a, b| (sign * a.distance).total_cmp(&(sign * b.distance)));
        }
        found.truncate(limit);
        found
    }

    fn describe(&self, found: &Found, resp3: bool) -> Value {
        if !self.has_details() {
            return bulk(&found.member);
        }
        let parts = [
            Some(bulk(&found.member)),
            self.with_distance.then(|| distance(found.distance)),
            self.with_hash.then_some(Value::Integer(found.score as i64)),
            self.with_coordinates
                .then(|| coordinates(Point::of_score(found.score), resp3)),
        ];
        array(parts.into_iter().flatten())
    }
}

/// Returns a member's position, or any position if the key does not exist.
fn locate(set: Option<&BTreeSet>, member: &[u8]) -> Result<Point, &'static str> {
    let point = point_of(set, member).or(set.is_none().then(Point::default));
    point.ok_or("ERR could not decode requested zset member")
}

fn parse_circle(radius: &[u8], unit: &[u8]) -> Result<(Shape, f64), &'static str> {
    let radius = float(radius).or(Err("ERR need numeric radius"))?;
    if radius < 0.0 {
        return Err("ERR radius cannot be negative");
    }
    parse_unit(unit).map(|unit| (Shape::Circle { radius: radius * unit }, unit))
}

fn parse_rectangle(width: &[u8], height: &[u8], unit: &[u8]) -> Result<(Shape, f64), &'static str> {
    let width = float(width).or(Err("ERR need numeric width"))?;
    let height = float(height).or(Err("ERR need numeric height"))?;
    if width < 0.0 || height < 0.0 {
        return Err("ERR height or width cannot be negative");
    }
    let unit = parse_unit(unit)?;
    let (width, height) = (width * unit, height * unit);
    Ok((Shape::Rectangle { width, height }, unit))
}
