//! `XGROUP`: creates, moves and deletes consumer groups and their consumers.

use alloc::string::String;

use quorate::resp::Value;

use super::id::Id;
use super::{Group, Stream, bad_subcommand, no_group};
use crate::redis::keyspace::convert::*;
use crate::redis::keyspace::{CommandResult, Db, Impact};
use crate::redis::ok;

const NO_KEY: &str = "ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you may want to use the \
                      MKSTREAM option to create an empty stream automatically.";

pub(super) fn run(
    db: &mut Db<'_>,
    subcommand: &[u8],
    key: &[u8],
    name: &[u8],
    args: &[&[u8]],
) -> Result<Option<Value>, String> {
    let options = Options::parse(subcommand, args.get(1..).unwrap_or_default())?;
    let (stream, now_ms) = (db.get::<Stream>(key)?, db.now_ms);
    if stream.is_none() && !options.creates_stream {
        return Err(NO_KEY.into());
    }
    let last_id = stream.map_or(Id::MIN, |stream| stream.last_id);
    let group = stream.and_then(|stream| stream.groups.get(name));
    Ok(Some(match (&subcommand.to_ascii_lowercase()[..], group, args) {
        (b"create", _, [id, rest @ ..]) if rest.len() <= 3 => {
            let id = if *id == b"$" { last_id } else { Id::parse(id)? };
            create(db, key, name, id, options.entries_read)?
        }
        (b"destroy", None, _) => count(false),
        (b"destroy", Some(_), _) => {
            db.record(Impact::Write);
            count(db.open::<Stream>(key)?.groups.remove(name).is_some())
        }
        (b"setid" | b"createconsumer" | b"delconsumer", None, _) => return Err(no_group(key, name)),
        (b"setid", _, [id] | [id, _, _]) => {
            let id = if *id == b"$" { last_id } else { Id::parse_bound(id, 0)? };
            let group = db.change_group(key, name, Impact::Write)?;
            group.last_id = id;
            group.entries_read = options.entries_read;
            ok()
        }
        (b"createconsumer", Some(group), [consumer]) if group.consumers.contains(*consumer) => count(false),
        (b"createconsumer", _, [consumer]) => {
            db.change_group(key, name, Impact::Write)?.touch(consumer, now_ms);
            count(true)
        }
        (b"delconsumer", Some(group), [consumer]) if !group.consumers.contains(*consumer) => count(false),
        (b"delconsumer", _, [consumer]) => count(
            db.change_group(key, name, Impact::Write)?
                .remove_consumer(consumer)
                .unwrap_or(0),
        ),
        (b"create" | b"setid", ..) => return Err(bad_subcommand("XGROUP", subcommand)),
        _ => return Ok(None),
    }))
}

fn create(db: &mut Db<'_>, key: &[u8], name: &[u8], last_id: Id, entries_read: Option<i64>) -> CommandResult {
    match db.get::<Stream>(key)? {
        Some(stream) if stream.groups.contains(name) => {
            return Err("BUSYGROUP Consumer Group name already exists".into());
        }
        Some(_) => db.record(Impact::Write),
        None => db.record(Impact::Watched),
    }
    let group = Group {
        last_id,
        entries_read,
        ..Group::default()
    };
    db.open::<Stream>(key)?.groups.insert(name.into(), group);
    Ok(ok())
}

#[derive(Default)]
struct Options {
    creates_stream: bool,
    entries_read: Option<i64>,
}

impl Options {
    fn parse(subcommand: &[u8], mut words: &[&[u8]]) -> Result<Self, String> {
        let mut options = Self::default();
        while let Some(word) = words.split_off_first() {
            match (&word.to_ascii_lowercase()[..], words) {
                (b"mkstream", _) if is(subcommand, "create") => options.creates_stream = true,
                (b"entriesread", [read, rest @ ..]) => match int(read)? {
                    ..-1 => return Err("ERR value for ENTRIESREAD must be positive or -1".into()),
                    read => {
                        options.entries_read = (read >= 0).then_some(read);
                        words = rest;
                    }
                },
                _ => return Err(bad_subcommand("XGROUP", subcommand)),
            }
        }
        Ok(options)
    }
}
