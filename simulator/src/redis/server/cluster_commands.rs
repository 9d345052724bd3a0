//! The commands that only a cluster node accepts from guests.

use quorate::cluster::{SLOTS, key_slot};
use quorate::resp::Value;

use super::session::CommandContext;
use crate::redis::keyspace::{CommandResult, array, count, int};
use crate::redis::ok;

impl CommandContext<'_, '_> {
    /// Executes `ASKING`, `READONLY`, `READWRITE` or a subcommand of `CLUSTER`.
    pub(super) fn cluster_command(&mut self, name: &str, words: &[&[u8]]) -> CommandResult {
        let clock = self.redis.clock_ms(self.now);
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
