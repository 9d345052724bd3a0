//! Translation of the machines' addresses in replies to guests, and in their commands. Only this boundary knows the
//! real ports. A run depends on them only if a command names one, and then its script has them.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use quorate::resp::{Bytes, Value};

use crate::redis::{SERVER_PORT, bulk, error, host, node_at, text};

const LOOPBACK: &str = "127.0.0.1";
/// The simulated ports of servers and of sentinels.
const SIMULATED_PORTS: [&str; 2] = ["6379", "26379"];
/// Every command that can contain a machine's address has one of these words.
const ADDRESS_WORDS: [&[u8]; 4] = [b"replicaof", b"slaveof", b"failover", b"laddr"];
/// Returns whether the reply to a server's command can contain a machine's address.
pub(super) fn names_machines(command: &str) -> bool {
    match command {
        "info" | "role" | "client|info" | "client|list" | "config|get" => true,
        _ => command.starts_with("cluster") && command != "cluster|getkeysinslot",
    }
}

/// The real address of each machine.
#[derive(Clone, Debug, Default)]
pub(crate) struct Ports {
    pub(crate) numbers: Vec<u16>,
    /// Their host, if it is not 127.0.0.1.
    pub(crate) host: Option<String>,
    pub(crate) has_tls: bool,
}

impl Ports {
    pub(crate) fn host(&self) -> &str {
        self.host.as_deref().unwrap_or(LOOPBACK)
    }

    pub(crate) fn of(&self, node: u64) -> Option<u16> {
        self.numbers.get(usize::try_from(node).ok()?.checked_sub(1)?).copied()
    }

    /// Rewrites the machines' addresses in a reply from `node`. The recursion is safe, because simulated replies are
    /// only a few levels deep.
    pub(crate) fn announce(&self, value: &Value, node: u64) -> Value {
        match value {
            Value::BulkString(bytes) if str::from_utf8(bytes).is_ok() => bulk(&self.in_text(&text(bytes), node)),
            Value::SimpleError(bytes) => error(&self.in_text(&text(bytes), node)),
            Value::Verbatim { format, data } => Value::Verbatim {
                format: *format,
                data: self.in_text(&text(data), node).into(),
            },
            Value::Array(items) => Value::Array(self.in_list(items.iter(), node).into()),
            Value::Push(items) => Value::Push(self.in_list(items.iter(), node).into()),
            Value::Map(pairs) => {
                let mut values = self.in_list(pairs.iter().map(|(_, value)| value), node);
                // `CONFIG GET` gives the server's own port without a host.
                let position = |name: &str| {
                    pairs
                        .iter()
                        .position(|(key, _)| key.as_bytes().is_some_and(|key| is(key, name)))
                };
                if let (Some(index), None, Some(own)) = (position("port"), position("ip"), self.of(node)) {
                    values[index] = bulk(&own.to_string());
                }
                Value::Map(pairs.iter().map(|(name, _)| name.clone()).zip(values).collect())
            }
            other => other.clone(),
        }
    }

    /// Rewrites the replies to `INFO` and `CLIENT` inside the reply to `EXEC`. Returns `None` if there are none. No
    /// data is ever a verbatim string.
    pub(super) fn announce_in_transaction(&self, value: &Value, node: u64) -> Option<Value> {
        let is_text = |item: &Value| matches!(item, Value::Verbatim { .. });
        let announce = |item: &Value| {
            if is_text(item) {
                self.announce(item, node)
            } else {
                item.clone()
            }
        };
        match value {
            Value::Array(items) if items.iter().any(is_text) => {
                Some(Value::Array(items.iter().map(announce).collect()))
            }
            _ => None,
        }
    }

    /// Rewrites a list. A port belongs to the preceding host, except in `CLUSTER SHARDS`, where the host follows it.
    fn in_list<'a>(&self, items: impl Iterator<Item = &'a Value> + Clone, node: u64) -> Vec<Value> {
        let port_of = |item: &Value| self.of(node_at(&text(item.as_bytes()?))?);
        let mut port = items.clone().find_map(port_of);
        let announce = |item: &Value| {
            if let Some(own) = port_of(item) {
                port = Some(own);
                return bulk(self.host());
            }
            let word = item
                .as_bytes()
                .map_or_else(|| item.as_int().unwrap_or(0).to_string(), text);
            match (item, port.take_if(|_| SIMULATED_PORTS.contains(&&*word))) {
                (Value::Integer(_), Some(port)) => Value::Integer(port.into()),
                (_, Some(port)) => bulk(&port.to_string()),
                _ => self.announce(item, node),
            }
        };
        items.map(announce).collect()
    }

    fn in_text(&self, text: &str, own: u64) -> String {
        let text = match (text.split_once("\ntcp_port:"), self.of(own)) {
            (Some((before, after)), Some(port)) => {
                let after = after.trim_start_matches(|letter: char| letter.is_ascii_digit());
                format!("{before}\ntcp_port:{port}{after}")
            }
            _ => text.into(),
        };
        let mut parts = text.split("10.0.0.");
        let first = parts.next().unwrap_or("").to_string();
        let announce = |part: &str| {
            let (node, rest) = part.split_at(part.find(|letter: char| !letter.is_ascii_digit())?);
            let between = [":", " ", ",port=", "\r\nmaster_port:"]
                .into_iter()
                .find(|between| rest.starts_with(between))?;
            let rest = SIMULATED_PORTS
                .iter()
                .find_map(|own| rest[between.len()..].strip_prefix(own))?;
            Some(format!(
                "{}{between}{}{rest}",
                self.host(),
                self.of(node.parse().ok()?)?
            ))
        };
        parts.fold(first, |text, part| {
            text + &announce(part).unwrap_or_else(|| format!("10.0.0.{part}"))
        })
    }
}

/// The ports that the script has recorded. Commands are translated with these, so that a replay does the same.
#[derive(Clone, Debug, Default)]
pub(crate) struct RecordedPorts {
    pub(crate) ports: Vec<u16>,
}

impl RecordedPorts {
    /// Replaces the servers' loopback addresses in a command with their simulated ones.
    pub(super) fn translate(&self, command: &str, argv: &mut [Bytes]) {
        match command {
            "replicaof" | "slaveof" | "failover" => {
                for index in 2..argv.len() {
                    if let Some(node) = self.node_at(&text(&argv[index - 1]), &text(&argv[index])) {
                        argv[index - 1] = host(node).into();
                        argv[index] = SERVER_PORT.to_string().into();
                    }
                }
            }
            "client|kill" => {
                for word in argv {
                    if let Some(node) = (text(word).split_once(':')).and_then(|(ip, port)| self.node_at(ip, port)) {
                        *word = format!("{}:{SERVER_PORT}", host(node)).into();
                    }
                }
            }
            _ => {}
        }
    }

    fn node_at(&self, host: &str, port: &str) -> Option<u64> {
        if ![LOOPBACK, "localhost"].contains(&host) {
            return None;
        }
        let port: u16 = port.parse().ok()?;
        Some(self.ports.iter().position(|known| *known == port)? as u64 + 1)
    }
}

/// Returns whether a guest's requests have one of [`ADDRESS_WORDS`].
pub(crate) fn may_name_port(bytes: &[u8]) -> bool {
    let occurs = |word: &&[u8]| {
        let mut candidates = bytes.windows(word.len()).filter(|part| part[0] | 0x20 == word[0]);
        candidates.any(|part| part.eq_ignore_ascii_case(word))
    };
    ADDRESS_WORDS.iter().any(occurs)
}

fn is(word: &[u8], name: &str) -> bool {
    word.eq_ignore_ascii_case(name.as_bytes())
}
