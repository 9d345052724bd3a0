//! The commands that only a cluster node accepts from guests.

use alloc::string::ToString;
use alloc::vec::Vec;

use quorate::cluster::{SLOTS, key_slot};
use quorate::resp::Value;

use crate::redis::keyspace::{CommandResult, array, count, int};
use crate::redis::server::sessions::session::CommandContext;
use crate::redis::{bulk, ok, text};

// The positions of the times in a line of `CLUSTER NODES`.
const PING_SENT: usize = 4;
const PONG_RECEIVED: usize = 5;

impl CommandContext<'_, '_> {
    /// Executes `ASKING`, `READONLY`, `READWRITE` or a subcommand of `CLUSTER`.
    pub(super) fn cluster_command(&mut self, name: &str, words: &[&[u8]]) -> CommandResult {
        let clock = self.redis.clock_ms(self.now);
        let offset = self.redis.date_offset_ms;
        let gate = self.gate.as_mut();
        let gate = gate.ok_or("ERR This instance has cluster support disabled")?;
        let parse_slot = |word| int(word).map(|slot| u16::try_from(slot).ok().filter(|slot| *slot < SLOTS));
        Ok(match (name, words) {
            ("asking", _) => ok(),
            ("readonly" | "readwrite", _) => {
                self.session.readonly = name == "readonly";
                ok()
            }
            // The node has no keys, and learns their numbers only at each tick.
            ("cluster|countkeysinslot", [_, _, slot]) => {
                count(self.keys_in_slot(parse_slot(slot)?.ok_or("ERR Invalid slot")?).count())
            }
            ("cluster|getkeysinslot", [_, _, slot, limit]) => {
                let (Some(slot), limit @ 0..) = (parse_slot(slot)?, int(limit)?) else {
                    return Err("ERR Invalid slot or number of keys".into());
                };
                let limit = usize::try_from(limit).unwrap_or(usize::MAX);
                array(self.keys_in_slot(slot).take(limit).map(Value::bulk))
            }
            ("cluster|nodes" | "cluster|replicas" | "cluster|slaves" | "cluster|links", _) => {
                with_dates(&gate.node.command(words, clock), offset)
            }
            _ => gate.node.command(words, clock),
        })
    }

    fn keys_in_slot(&self, slot: u16) -> impl Iterator<Item = &[u8]> {
        let (data, date) = (&self.redis.data, self.redis.date_ms(self.now).cast_signed());
        data.keys().filter(move |key| {
            let entry = || data.tables.get(&0)?.get(*key);
            key_slot(key) == slot && entry().is_none_or(|entry| entry.is_live(date))
        })
    }
}

/// Converts the times in descriptions of nodes or links from the node's clock to the date that guests see. The
/// recursion is two levels deep.
fn with_dates(reply: &Value, offset_ms: i64) -> Value {
    // 0 stands for no time.
    let shift = |time: i64| {
        if time == 0 {
            0
        } else {
            time.saturating_add(offset_ms).max(1)
        }
    };
    let in_line = |line: &str| {
        let in_field = |(index, field): (usize, &str)| match (index, field.parse()) {
            (PING_SENT | PONG_RECEIVED, Ok(time)) => shift(time).to_string(),
            _ => field.into(),
        };
        Vec::from_iter(line.split(' ').enumerate().map(in_field)).join(" ")
    };
    let in_text = |bytes: &[u8]| Vec::from_iter(text(bytes).split('\n').map(in_line)).join("\n");
    match reply {
        Value::BulkString(line) => bulk(&in_text(line)),
        Value::Verbatim { format, data } => Value::Verbatim {
            format: *format,
            data: in_text(data).into(),
        },
        Value::Array(items) => array(items.iter().map(|item| with_dates(item, offset_ms))),
        Value::Map(fields) => {
            let in_field = |(name, value): &(Value, Value)| match (name.as_bytes(), value) {
                (Some(b"create-time"), Value::Integer(time)) => (name.clone(), Value::Integer(shift(*time))),
                _ => (name.clone(), value.clone()),
            };
            Value::Map(fields.iter().map(in_field).collect())
        }
        other => other.clone(),
    }
}
