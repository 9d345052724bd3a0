//! `SCAN`, `HSCAN`, `SSCAN` and `ZSCAN`. A cursor is a position in hash order, so an element that exists during the
//! whole scan is returned exactly once.

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use quorate::resp::Value;
use quorate::text::glob;

use super::convert::*;
use super::doubles::format_double;
use super::{BTreeSet, Db, Hash, Set};

/// Bounds the number of pages of a scan, because each page visits every element.
const PAGES: usize = 16;

pub(super) fn run(db: &mut Db<'_>, name: &str, args: &[&[u8]]) -> Result<Option<Value>, String> {
    let (key, cursor, options) = match (name, args) {
        ("scan", [cursor, options @ ..]) => (&[][..], cursor, options),
        ("hscan" | "sscan" | "zscan", [key, cursor, options @ ..]) => (*key, cursor, options),
        _ => return Ok(None),
    };
    let (cursor, mut pattern, mut limit, mut kind) = (int(cursor).or(Err("ERR invalid cursor"))?, &b"*"[..], 10, None);
    for [option, value] in pairs(name, options).or(Err(SYNTAX))? {
        match &option.to_ascii_lowercase()[..] {
            b"match" => pattern = value,
            b"count" if int(value)? > 0 => limit = amount(value)?,
            b"type" if name == "scan" => kind = Some(*value),
            _ => return Err(SYNTAX.into()),
        }
    }
    let all: Vec<(&[u8], Option<Value>)> = match name {
        "hscan" => db
            .get::<Hash>(key)?
            .into_iter()
            .flat_map(|hash| hash.iter())
            .map(|(field, value)| (&field[..], Some(bulk(value))))
            .collect(),
        "sscan" => db
            .get::<Set>(key)?
            .into_iter()
            .flat_map(Set::keys)
            .map(|member| (&member[..], None))
            .collect(),
        "zscan" => {
            let members = db.get(key)?.into_iter().flat_map(BTreeSet::iter);
            members
                .map(|(score, member)| (&member[..], Some(bulk(format_score(score)))))
                .collect()
        }
        _ => {
            let has_type = |key, kind| db.entry(key).is_some_and(|entry| is(kind, entry.type_name()));
            let wanted = db
                .keys()
                .into_iter()
                .filter(|key| kind.is_none_or(|kind| has_type(*key, kind)));
            wanted.map(|key| (key, None)).collect()
        }
    };
    let position = |name: &[u8]| i64::from(crate::base::hash::hash(name) as u32);
    let mut positions: Vec<i64> = all
        .iter()
        .map(|(name, _)| position(name))
        .filter(|position| *position >= cursor)
        .collect();
    positions.sort();
    positions.dedup();
    let next = positions.get(limit.max(all.len() / PAGES)).copied();
    let page = all
        .into_iter()
        .filter(|(name, _)| (cursor..next.unwrap_or(i64::MAX)).contains(&position(name)) && glob(pattern, name));
    let page = page.flat_map(|(name, value)| [Some(bulk(name)), value]).flatten();
    Ok(Some(array([bulk(next.unwrap_or(0).to_string()), array(page)])))
}

/// Formats a score as a small sorted set stores it: large integers have no exponent.
fn format_score(score: f64) -> String {
    match score.abs() {
        1e17..4.6e18 => (score as i64).to_string(),
        _ => format_double(score),
    }
}
