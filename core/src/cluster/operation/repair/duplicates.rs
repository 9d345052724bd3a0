//! Resolves a key that is on both sides of a move. The copy that clients see stays. The hidden one is deleted, after it
//! is saved under another name unless the two are equal.

use alloc::format;
use alloc::string::ToString;
use alloc::vec::Vec;

use crate::cluster::operation::config::BrokenRule;
use crate::cluster::operation::connections::{Peer, Pipeline};
use crate::cluster::operation::migration::migrate::Key;
use crate::cluster::operation::obstacle::{Obstacle, is_error_with, require_success, text};
use crate::cluster::operation::planner::Planner;
use crate::cluster::operation::task::{Kind, Task};
use crate::cluster::{key_slot, tag_for_slot};
use crate::hash::StateHasher;
use crate::resp::{Bytes, Value};

#[derive(Clone)]
pub(crate) struct Duplicate {
    key: Key,
    database: u32,
    owner: Peer,
    importer: Peer,
    /// The hidden copy's `DUMP` and its time to live, once they are read.
    hidden: Bytes,
    ttl: i64,
}

#[derive(Clone)]
pub(crate) enum Step {
    HiddenDump,
    VisibleDump,
    VisibleValue(Reader),
    HiddenValue(Reader, Value),
}

/// The command that reads a whole value. Equal values can have different dumps: each process orders a hash table
/// differently, and the encoding depends on the server's version and settings.
#[derive(Clone, Copy)]
pub(crate) struct Reader {
    name: &'static str,
    arguments: &'static [&'static str],
    /// The number of items per element, if the elements have no order.
    unordered: Option<usize>,
}

impl Reader {
    fn of_type(kind: &str) -> Option<Self> {
        let (name, arguments, unordered): (_, &[&str], _) = match kind {
            "string" => ("GET", &[], None),
            "list" => ("LRANGE", &["0", "-1"], None),
            "set" => ("SMEMBERS", &[], Some(1)),
            "hash" => ("HGETALL", &[], Some(2)),
            "zset" => ("ZRANGE", &["0", "-1", "WITHSCORES"], None),
            _ => return None,
        };
        Some(Self {
            name,
            arguments,
            unordered,
        })
    }

    fn read(self, pipeline: Pipeline, key: &[u8]) -> Pipeline {
        let arguments = self.arguments.iter().map(|word| word.as_bytes());
        pipeline.and_bytes(&[self.name], &Vec::from_iter([key].into_iter().chain(arguments)))
    }

    fn are_equal(self, one: &Value, other: &Value) -> bool {
        fn sorted(value: &Value, width: usize) -> Vec<[Option<&[u8]>; 2]> {
            let elements = value.items().chunks(width);
            let parts = elements.map(|items| [items.first(), items.last()].map(|item| item?.as_bytes()));
            let mut parts = Vec::from_iter(parts);
            parts.sort();
            parts
        }
        match self.unordered {
            Some(width) => sorted(one, width) == sorted(other, width),
            // Versions print the same score with different digits.
            None if self.name == "ZRANGE" => {
                let score = |item: &Value| text(item).parse::<f64>().ok();
                let mut pairs = one
                    .items()
                    .as_chunks::<2>()
                    .0
                    .iter()
                    .zip(other.items().as_chunks::<2>().0);
                one.items().len() == other.items().len()
                    && pairs.all(|(one, other)| one[0] == other[0] && score(&one[1]) == score(&other[1]))
            }
            None => one == other,
        }
    }
}

impl Duplicate {
    pub(crate) fn new(key: Key, database: u32, owner: Peer, importer: Peer) -> Self {
        Self {
            key,
            database,
            owner,
            importer,
            hidden: Bytes::from(&b""[..]),
            ttl: 0,
        }
    }

    fn pipeline(&self) -> Pipeline {
        Pipeline::in_database(self.database)
    }

    fn asking(&self) -> Pipeline {
        self.pipeline().and(&["ASKING"])
    }
}

impl Planner {
    /// Returns the first task.
    pub(crate) fn compare_copies(&self, duplicate: Duplicate) -> Task {
        let mut query = duplicate.pipeline().and(&["UNWATCH"]);
        for name in ["WATCH", "PTTL", "DUMP"] {
            query = query.and(&["ASKING"]).and_bytes(&[name], &[&duplicate.key.name]);
        }
        self.read_copy(duplicate, query, Step::HiddenDump)
    }

    pub(crate) fn copy_read(
        &mut self,
        peer: &Peer,
        mut duplicate: Duplicate,
        step: Step,
        replies: &[Value],
    ) -> Result<Vec<Task>, Obstacle> {
        let Some(last) = replies.last() else {
            return Ok(Vec::new());
        };
        // One of the copies has expired, or a client has deleted it.
        if last.is_null() || is_error_with(last, "ASK ") {
            return Ok(Vec::new());
        }
        let name = duplicate.key.name.clone();
        let (query, next) = match step {
            Step::HiddenDump => {
                require_success(&peer.address, replies)?;
                if let [.., Value::Integer(ttl @ 0..), _, _] = replies {
                    duplicate.ttl = (*ttl).max(1);
                }
                duplicate.hidden = last.as_bytes().unwrap_or_default().into();
                let query = duplicate.pipeline().and_bytes(&["TYPE"], &[&name]);
                (query.and_bytes(&["DUMP"], &[&name]), Step::VisibleDump)
            }
            Step::VisibleDump => {
                require_success(&peer.address, core::slice::from_ref(last))?;
                if last.as_bytes() == Some(&duplicate.hidden) || self.config.breaks(BrokenRule::DropDuplicates) {
                    return Ok(self.delete_hidden(&duplicate, Some(true)));
                }
                let Some(reader) = replies.first().and_then(|kind| Reader::of_type(&text(kind))) else {
                    return Ok(self.delete_hidden(&duplicate, None));
                };
                (reader.read(duplicate.pipeline(), &name), Step::VisibleValue(reader))
            }
            _ if is_error_with(last, "WRONGTYPE") => return Ok(self.delete_hidden(&duplicate, Some(false))),
            _ if last.is_error() => return Ok(self.delete_hidden(&duplicate, None)),
            Step::VisibleValue(reader) => (
                reader.read(duplicate.asking(), &name),
                Step::HiddenValue(reader, last.clone()),
            ),
            Step::HiddenValue(reader, visible) => {
                return Ok(self.delete_hidden(&duplicate, Some(reader.are_equal(&visible, last))));
            }
        };
        Ok(Vec::from([self.read_copy(duplicate, query, next)]))
    }

    fn read_copy(&self, duplicate: Duplicate, query: Pipeline, step: Step) -> Task {
        let peer = match step {
            Step::HiddenDump | Step::HiddenValue(..) => duplicate.importer.clone(),
            Step::VisibleDump | Step::VisibleValue(_) => duplicate.owner.clone(),
        };
        Task {
            is_patient: self.needs_patience(duplicate.key.size),
            ..Task::new(&peer, query, Kind::Duplicate(duplicate.into(), step))
        }
    }

    /// `are_equal` is `None` if the copies could not be compared.
    fn delete_hidden(&mut self, duplicate: &Duplicate, are_equal: Option<bool>) -> Vec<Task> {
        let mut commands = Vec::new();
        if are_equal != Some(true) {
            let finding = match are_equal {
                Some(_) => "with different values",
                None => "with values that may differ",
            };
            self.note_problem(format!(
                "some keys were on two nodes {finding}; each keeps the value that clients saw, and the other is saved as \
                 quorate:conflict:*:KEY"
            ));
            commands.push(back_up(duplicate));
        }
        // The watch cancels this if the copy has changed since, however late the commands arrive.
        let delete = duplicate
            .asking()
            .and(&["MULTI"])
            .and_bytes(&["DEL"], &[&duplicate.key.name]);
        commands.push(delete.and(&["EXEC"]));
        let task = |command| Task {
            is_patient: self.needs_patience(duplicate.key.size),
            ..Task::new(&duplicate.importer, command, Kind::Command)
        };
        commands.into_iter().map(task).collect()
    }
}

/// Saves a hidden copy in its slot. The name depends on the value, so a repeated run saves it once.
fn back_up(duplicate: &Duplicate) -> Pipeline {
    let Duplicate { key, hidden, ttl, .. } = duplicate;
    let mut hasher = StateHasher::new();
    hasher.bytes(hidden);
    let tag = tag_for_slot(key_slot(&key.name)).map(|tag| tag.to_string());
    let prefix = format!(
        "quorate:conflict:{{{}}}:{:016x}:",
        tag.unwrap_or_default(),
        hasher.finish()
    );
    let name = [prefix.as_bytes(), &key.name].concat();
    let arguments = [&name[..], &ttl.to_string().into_bytes(), hidden, b"REPLACE"];
    duplicate.asking().and_bytes(&["RESTORE"], &arguments)
}
