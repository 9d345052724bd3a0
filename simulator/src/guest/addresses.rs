//! Translation of the machines' addresses in replies to guests. Only this boundary knows the real ports, so a run does
//! not depend on them.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use quorate::resp::Value;

use crate::redis::{bulk, error, node_at, text};

const LOOPBACK: &str = "127.0.0.1";
/// The simulated ports of servers and of sentinels.
const SIMULATED_PORTS: [&str; 2] = ["6379", "26379"];

/// The loopback port of each machine.
#[derive(Clone, Debug, Default)]
pub(super) struct Ports(pub(super) Vec<u16>);

impl Ports {
    pub(super) fn of(&self, node: u64) -> Option<u16> {
        self.0.get(usize::try_from(node).ok()?.checked_sub(1)?).copied()
    }

    /// Rewrites the machines' addresses in a reply. The recursion is safe, because simulated replies are only a few
    /// levels deep.
    pub(super) fn announce(&self, value: &Value) -> Value {
        match value {
            Value::BulkString(bytes) => bulk(&self.in_text(&text(bytes))),
            Value::SimpleError(bytes) => error(&self.in_text(&text(bytes))),
            Value::Verbatim { format, data } => Value::Verbatim {
                format: *format,
                data: self.in_text(&text(data)).into(),
            },
            Value::Array(items) => Value::Array(self.in_list(items.iter()).into()),
            Value::Push(items) => Value::Push(self.in_list(items.iter()).into()),
            Value::Map(pairs) => {
                let values = self.in_list(pairs.iter().map(|(_, value)| value));
                Value::Map(pairs.iter().map(|(name, _)| name.clone()).zip(values).collect())
            }
            other => other.clone(),
        }
    }

    /// Rewrites a list. A port belongs to the preceding host, except in `CLUSTER SHARDS`, where the host follows it.
    fn in_list<'a>(&self, items: impl Iterator<Item = &'a Value> + Clone) -> Vec<Value> {
        let port_of = |item: &Value| self.of(node_at(&text(item.as_bytes()?))?);
        let mut port = items.clone().find_map(port_of);
        let announce = |item: &Value| {
            if let Some(own) = port_of(item) {
                port = Some(own);
                return bulk(LOOPBACK);
            }
            let word = item
                .as_bytes()
                .map_or_else(|| item.as_int().unwrap_or(0).to_string(), text);
            match (item, port.take_if(|_| SIMULATED_PORTS.contains(&&*word))) {
                (Value::Integer(_), Some(port)) => Value::Integer(port.into()),
                (_, Some(port)) => bulk(&port.to_string()),
                _ => self.announce(item),
            }
        };
        items.map(announce).collect()
    }

    fn in_text(&self, text: &str) -> String {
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
            Some(format!("{LOOPBACK}{between}{}{rest}", self.of(node.parse().ok()?)?))
        };
        parts.fold(first, |text, part| {
            text + &announce(part).unwrap_or_else(|| format!("10.0.0.{part}"))
        })
    }
}
