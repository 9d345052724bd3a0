//! The commands that involve two databases: `COPY`, `MOVE` and `SWAPDB`.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use super::convert::*;
use super::{Changes, CommandResult, DATABASES, Impact, Table};
use crate::redis::ok;

const OUT_OF_RANGE: &str = "ERR DB index is out of range";

/// A key and its database.
type Place<'a> = (u8, &'a [u8]);

pub(in crate::redis) enum Transfer<'a> {
    Copy {
        from: Place<'a>,
        to: Place<'a>,
        replaces: bool,
    },
    Move {
        from: Place<'a>,
        to: Place<'a>,
    },
    Swap([u8; 2]),
}

impl<'a> Transfer<'a> {
    /// Parses a command that runs in `database`. Returns `None` if it is none of the three.
    pub(in crate::redis) fn parse(name: &str, args: &[&'a [u8]], database: u8) -> Result<Option<Self>, &'static str> {
        let transfer = match (name, args) {
            ("copy", [source, target, options @ ..]) => {
                let (mut options, mut to, mut replaces) = (options, (database, *target), false);
                while let Some(word) = options.split_off_first() {
                    match either(word, "db", "replace")? {
                        true => to.0 = index(int(options.split_off_first().ok_or(SYNTAX)?)?)?,
                        false => replaces = true,
                    }
                }
                let from = (database, *source);
                Self::Copy { from, to, replaces }
            }
            ("move", [key, target]) => Self::Move {
                from: (database, key),
                to: (index(int(target)?)?, key),
            },
            ("swapdb", [first, second]) => {
                let first = int(first).or(Err("ERR invalid first DB index"))?;
                let second = int(second).or(Err("ERR invalid second DB index"))?;
                Self::Swap([index(first)?, index(second)?])
            }
            _ => return Ok(None),
        };
        match transfer {
            Self::Copy { from, to, .. } | Self::Move { from, to } if from == to => {
                Err("ERR source and destination objects are the same")
            }
            _ => Ok(Some(transfer)),
        }
    }

    /// Executes the command. A swap reports only one of its keys, so that it takes constant time.
    pub(in crate::redis) fn run(&self, tables: &mut BTreeMap<u8, Table>, now_ms: i64) -> (CommandResult, Changes) {
        let live = |(database, key): Place<'_>| tables.get(&database)?.get(key).filter(|entry| entry.is_live(now_ms));
        let (reply, changed) = match *self {
            Self::Copy { from, to, .. } | Self::Move { from, to } => {
                let may_write = matches!(self, Self::Copy { replaces: true, .. }) || live(to).is_none();
                let entry = if may_write { live(from).cloned() } else { None };
                let Some(entry) = entry else {
                    return (Ok(count(false)), Changes::default());
                };
                tables.entry(to.0).or_default().insert(to.1.into(), entry);
                if matches!(self, Self::Move { .. }) {
                    tables.entry(from.0).or_default().remove(from.1);
                }
                (count(true), Some(to.1.to_vec()))
            }
            Self::Swap([first, second]) if first == second => (ok(), None),
            Self::Swap([first, second]) => {
                let swapped = [(second, tables.remove(&first)), (first, tables.remove(&second))];
                let key = swapped
                    .iter()
                    .find_map(|(_, table)| Some(table.as_ref()?.first()?.0.to_vec()));
                tables.extend(
                    swapped
                        .into_iter()
                        .filter_map(|(database, table)| Some((database, table?))),
                );
                (ok(), key)
            }
        };
        let changes = Changes {
            keys: Vec::from_iter(changed),
            impact: Impact::Watched,
        };
        (Ok(reply), changes)
    }

    /// Returns whether the command, which has changed `tables`, affected a key.
    pub(in crate::redis) fn affects(&self, place: Place<'_>, tables: &BTreeMap<u8, Table>, now_ms: i64) -> bool {
        match *self {
            Self::Copy { to, .. } => place == to,
            Self::Move { from, to } => place == from || place == to,
            Self::Swap(pair) => {
                let mut entries = pair.iter().filter_map(|database| tables.get(database)?.get(place.1));
                pair.contains(&place.0) && entries.any(|entry| entry.is_live(now_ms))
            }
        }
    }
}

fn index(number: i64) -> Result<u8, &'static str> {
    u8::try_from(number)
        .ok()
        .filter(|number| *number < DATABASES)
        .ok_or(OUT_OF_RANGE)
}
