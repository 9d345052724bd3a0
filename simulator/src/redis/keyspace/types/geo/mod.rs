//! Geospatial indexes (`geo.c`): sorted sets whose scores are geohashes.

mod geohash;
mod search;

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use quorate::resp::Value;

use super::sorted_sets;
use crate::redis::keyspace::convert::*;
use crate::redis::keyspace::doubles::format_decimal;
use crate::redis::keyspace::{BTreeSet, CommandResult, Db};
use geohash::Point;

pub(crate) fn run(db: &mut Db<'_>, name: &str, all: &[&[u8]]) -> Result<Option<Value>, String> {
    let [key, args @ ..] = all else { return Ok(None) };
    let set = db.get::<BTreeSet>(key);
    Ok(Some(match (name, args) {
        ("geoadd", words) => add_points(db, key, words)?,
        ("geopos", members) => {
            let set = set?;
            let points = members.iter().map(|member| point_of(set, member));
            array(points.map(|point| point.map_or(Value::NullArray, |point| coordinates(point, db.resp3))))
        }
        ("geohash", members) => {
            let set = set?;
            values(members.iter().map(|member| point_of(set, member).map(Point::geohash)))?
        }
        ("geodist", [first, second, unit @ ..]) => {
            let unit = match unit {
                [] => 1.0,
                [unit] => parse_unit(unit)?,
                _ => return Err(SYNTAX.into()),
            };
            let points = point_of(set?, first).zip(point_of(set?, second));
            points.map_or(Value::Null, |(first, second)| distance(first.distance(second) / unit))
        }
        ("georadius" | "georadius_ro" | "georadiusbymember" | "georadiusbymember_ro" | "geosearch", args) => {
            search::run(db, name, key, None, args)?
        }
        ("geosearchstore", [source, args @ ..]) => search::run(db, name, source, Some(key), args)?,
        _ => return Ok(None),
    }))
}

fn add_points(db: &mut Db<'_>, key: &[u8], words: &[&[u8]]) -> CommandResult {
    let is_option = |word: &&&[u8]| ["nx", "xx", "ch"].iter().any(|option| is(word, option));
    let (options, words) = words.split_at(words.iter().take_while(is_option).count());
    let has = |option| options.iter().any(|word| is(word, option));
    let (triples, rest) = words.as_chunks();
    if !rest.is_empty() || (has("nx") && has("xx")) {
        return Err(SYNTAX.into());
    }
    let scores = triples
        .iter()
        .map(|[longitude, latitude, _]| Ok(parse_point(longitude, latitude)?.score().to_string()));
    let scores = scores.collect::<Result<Vec<_>, String>>()?;
    let pairs = scores
        .iter()
        .zip(triples)
        .flat_map(|(score, [.., member])| [score.as_bytes(), member]);
    sorted_sets::add_members(db, key, &Vec::from_iter(options.iter().copied().chain(pairs)))
}

fn point_of(set: Option<&BTreeSet>, member: &[u8]) -> Option<Point> {
    set?.get(member).map(Point::of_score)
}

fn parse_point(longitude: &[u8], latitude: &[u8]) -> Result<Point, String> {
    let (longitude, latitude) = (float(longitude)?, float(latitude)?);
    Some(Point { longitude, latitude })
        .filter(|point| point.is_valid())
        .ok_or_else(|| format!("ERR invalid longitude,latitude pair {longitude:.6},{latitude:.6}"))
}

/// Returns a unit's length in metres.
fn parse_unit(word: &[u8]) -> Result<f64, &'static str> {
    match &word.to_ascii_lowercase()[..] {
        b"m" => Ok(1.0),
        b"km" => Ok(1_000.0),
        b"ft" => Ok(0.3048),
        b"mi" => Ok(1_609.34),
        _ => Err("ERR unsupported unit provided. please use M, KM, FT, MI"),
    }
}

fn coordinates(point: Point, resp3: bool) -> Value {
    array([point.longitude, point.latitude].map(|degrees| match resp3 {
        true => Value::Double(degrees),
        false => bulk(format_decimal(degrees, 17)),
    }))
}

fn distance(length: f64) -> Value {
    bulk(format!("{length:.4}"))
}
