//! The commands that only the administrator sends to a server.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use quorate::cluster::key_slot;
use quorate::resp::{Bytes, Value};
use quorate::saved;

use crate::base::time::{MILLISECOND, Time};
use crate::cluster::Fact;
use crate::cluster::member::Member;
use crate::redis::{Data, Redis, error, ok};
use crate::scene::effects::Effects;

/// A connection's watched key. Its transaction may only delete that key.
#[derive(Clone, Debug)]
pub(crate) struct Watch {
    key: Bytes,
    value: Option<Vec<u8>>,
    deletes: bool,
}

/// The payload of `DUMP` includes the key's writes, so that they can be tracked.
fn dump(data: &Data, key: &[u8]) -> Option<Vec<u8>> {
    data.has(key).then(|| saved::encode(&data.dump(key)))
}

impl Member {
    /// Executes a command that has been routed. Returns `None` if it is not one of these.
    pub(crate) fn admin_command(
        &mut self,
        redis: &mut Redis,
        connection: u64,
        argv: &[Bytes],
        now: Time,
        effects: &mut Effects,
    ) -> Option<Value> {
        let watches = &mut self.process.as_mut()?.watches;
        let array = |items: Vec<Value>| Value::Array(items.into());
        Some(match Vec::from_iter(argv.iter().map(|word| &**word))[..] {
            [b"INFO"] | [b"INFO", b"keyspace"] => {
                let keyspace = match redis.data().len() {
                    0 => "".into(),
                    keys => format!("# Keyspace\r\ndb0:keys={keys}\r\n"),
                };
                Value::bulk(redis.info() + &keyspace)
            }
            [b"CONFIG", b"GET", name @ b"cluster-node-timeout"] => {
                let timeout = (self.config.node_timeout / MILLISECOND).to_string();
                array([Value::bulk(name), Value::bulk(timeout)].into())
            }
            [b"SCAN", ..] => array([Value::bulk("0"), array(redis.data().keys().map(Value::bulk).collect())].into()),
            // The payload has the expiry.
            [b"PTTL", _] => Value::Integer(-1),
            [b"DUMP", key] => dump(redis.data(), key).map_or(Value::Null, Value::bulk),
            [b"RESTORE", key, _, payload, b"REPLACE"] => {
                let (value, writes): (Vec<u8>, String) = saved::decode(payload).ok()?;
                redis.command(
                    &["RESTORE-ASKING".into(), key.into(), value.into(), writes.into()],
                    now,
                    effects,
                )
            }
            [b"WATCH", key] => {
                let (value, key) = (redis.data().has(key).then(|| redis.data().dump(key).0), key.into());
                watches.insert(
                    connection,
                    Watch {
                        key,
                        value,
                        deletes: false,
                    },
                );
                ok()
            }
            [b"UNWATCH"] => {
                watches.remove(&connection);
                ok()
            }
            [b"MULTI"] => ok(),
            [b"DEL", key] => {
                watches.get_mut(&connection).filter(|watch| *watch.key == *key)?.deletes = true;
                Value::SimpleString("QUEUED".into())
            }
            [b"EXEC"] => match watches.remove(&connection)? {
                Watch { deletes: false, .. } => error("EXECABORT Transaction discarded because of previous errors."),
                Watch { key, value, .. } if value == Some(redis.data().dump(&key).0) => {
                    effects.facts.cluster.push(deleted(redis.data(), &key, true));
                    redis.drop_key(&key, now, effects);
                    array([Value::Integer(1)].into())
                }
                _ => Value::NullArray,
            },
            _ => return None,
        })
    }
}

pub(crate) fn deleted(data: &Data, key: &[u8], is_commanded: bool) -> Fact {
    Fact::Deleted {
        slot: key_slot(key),
        writes: data.writes_to(key),
        is_commanded,
    }
}
