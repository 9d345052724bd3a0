//! Parsers for the replies of sentinels and servers, in both RESP2 and RESP3.

use alloc::string::String;
use alloc::vec::Vec;

use super::super::Address;
use crate::resp::Value;

/// The parsed reply to `SENTINEL GET-MASTER-ADDR-BY-NAME`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum AddressReply {
    At(Address),
    /// A null reply: the master name is unknown.
    Unknown,
    Refused(String),
}

pub(super) fn address(reply: &Value) -> AddressReply {
    match reply {
        Value::Null | Value::NullArray => AddressReply::Unknown,
        Value::Array(items) => match &items[..] {
            [host, port] => match endpoint(text(host), text(port)) {
                Some(address) => AddressReply::At(address),
                None => AddressReply::Refused(alloc::format!("{reply}")),
            },
            _ => AddressReply::Refused(alloc::format!("{reply}")),
        },
        _ => AddressReply::Refused(message(reply)),
    }
}

/// An entry in the reply to `SENTINEL SENTINELS` or `SENTINEL REPLICAS`.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Instance {
    pub(super) address: Address,
    /// Whether the flags include `s_down`, `o_down` or `disconnected`, or a replica has never synchronized.
    pub(super) is_down: bool,
    /// Whether `master-link-status` is `ok`. Also true if the field is absent, as it is for sentinels.
    #[cfg_attr(feature = "serde", serde(rename = "follows"))]
    pub(super) link_up: bool,
}

/// Parses a list of instances. Returns `None` for any other reply, such as the error for an unknown master name.
pub(super) fn instances(reply: &Value) -> Option<Vec<Instance>> {
    let Value::Array(entries) = reply else {
        return None;
    };
    Some(entries.iter().filter_map(instance).collect())
}

/// Parses the configuration epoch in the reply to `SENTINEL MASTER`.
pub(super) fn epoch(reply: &Value) -> Option<u64> {
    field(reply, "config-epoch")?.parse().ok()
}

/// Returns whether the reply to `SENTINEL MASTER` comes from the leader of a failover that has no new primary yet.
pub(super) fn is_promoting(reply: &Value) -> bool {
    match field(reply, "failover-state") {
        Some("select_slave" | "send_slaveof_noone" | "wait_promotion") => true,
        // An ordered failover needs no election.
        Some("wait_start") => field(reply, "flags").is_some_and(|flags| flags.contains("force_failover")),
        _ => false,
    }
}

/// Returns a field of an instance, from a flat array of names and values (RESP2) or from a map (RESP3).
fn field<'a>(entry: &'a Value, name: &str) -> Option<&'a str> {
    match entry {
        Value::Array(flat) => {
            let pair = flat.as_chunks().0.iter().find(|[key, _]| text(key) == Some(name));
            pair.and_then(|[_, value]| text(value))
        }
        Value::Map(pairs) => {
            let pair = pairs.iter().find(|(key, _)| text(key) == Some(name));
            pair.and_then(|(_, value)| text(value))
        }
        _ => None,
    }
}

fn instance(entry: &Value) -> Option<Instance> {
    let field = |name: &str| field(entry, name);
    let flags = field("flags").unwrap_or_default();
    let link_up = field("master-link-status").is_none_or(|status| status == "ok");
    let was_never_linked = !link_up && field("master-link-down-time").is_some_and(|time| time.starts_with('-'));
    Some(Instance {
        address: endpoint(field("ip"), field("port"))?,
        is_down: flags
            .split(',')
            .any(|flag| matches!(flag, "s_down" | "o_down" | "disconnected"))
            || was_never_linked,
        link_up,
    })
}

/// The role that a server reports.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Role {
    Primary,
    Replica { link_up: bool },
    Other(String),
}

/// Parses the reply to `ROLE`. Returns `None` for an error: the caller then falls back to `INFO`, which is older and
/// rarely forbidden.
pub(super) fn role(reply: &Value) -> Option<Role> {
    match reply {
        Value::Array(items) => Some(match (items.first().and_then(text), items.get(3).and_then(text)) {
            (Some("master"), _) => Role::Primary,
            (Some("slave"), state) => Role::Replica {
                link_up: state == Some("connected"),
            },
            (other, _) => Role::Other(other.unwrap_or("nothing").into()),
        }),
        Value::SimpleError(_) | Value::BulkError(_) => None,
        _ => Some(Role::Other(alloc::format!("{reply}"))),
    }
}

/// Parses the role from the reply to `INFO replication`.
pub(super) fn role_of_info(reply: &Value) -> Role {
    let Some(info) = text(reply) else {
        return Role::Other(message(reply));
    };
    let field = |name: &str| info.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(':'));
    match field("role") {
        Some("master") => Role::Primary,
        Some("slave") => Role::Replica {
            link_up: field("master_link_status") == Some("up"),
        },
        other => Role::Other(other.unwrap_or("nothing").into()),
    }
}

/// Returns the channel and payload of a Pub/Sub message, or `None` for anything else, such as a confirmation.
pub(super) fn published(reply: &Value) -> Option<(&str, &[u8])> {
    let (Value::Array(items) | Value::Push(items)) = reply else {
        return None;
    };
    match &items[..] {
        [kind, channel, payload] if text(kind) == Some("message") => Some((text(channel)?, bytes(payload)?)),
        _ => None,
    }
}

/// Returns whether a reply confirms the subscription to `channel`.
pub(super) fn confirms(reply: &Value, channel: &str) -> bool {
    matches!(reply, Value::Array(items) if items.iter().take(2).filter_map(text).eq(["subscribe", channel]))
}

/// A parsed `+switch-master NAME OLDIP OLDPORT NEWIP NEWPORT` message.
pub(super) struct Switch<'a> {
    pub(super) name: &'a str,
    pub(super) to: Address,
}

pub(super) fn switch(payload: &[u8]) -> Option<Switch<'_>> {
    let mut words = core::str::from_utf8(payload).ok()?.split(' ');
    let name = words.next()?;
    let to = endpoint(words.nth(2), words.next())?;
    Some(Switch { name, to })
}

/// Parses `slave NAME IP PORT @ MASTER OLDIP OLDPORT`, the payload of `+promoted-slave`.
pub(super) fn promotion(payload: &[u8]) -> Option<Switch<'_>> {
    let mut words = core::str::from_utf8(payload).ok()?.split(' ');
    let to = endpoint(words.nth(2), words.next())?;
    words.nth(1).map(|name| Switch { name, to })
}

/// Parses `master NAME IP PORT`, the payload of an event about a master.
pub(super) fn master_of_event(payload: &[u8]) -> Option<(&str, Address)> {
    let mut words = core::str::from_utf8(payload).ok()?.split(' ');
    Some((words.nth(1)?, endpoint(words.next(), words.next())?))
}

fn endpoint(host: Option<&str>, port: Option<&str>) -> Option<Address> {
    let host = host.filter(|host| !host.is_empty())?;
    Some(Address::new(host, port?.parse().ok()?))
}

fn text(value: &Value) -> Option<&str> {
    core::str::from_utf8(bytes(value)?).ok()
}

fn bytes(value: &Value) -> Option<&[u8]> {
    match value {
        Value::BulkString(bytes) | Value::SimpleString(bytes) | Value::Verbatim { data: bytes, .. } => Some(bytes),
        _ => None,
    }
}

/// Returns an error's message, or any other reply formatted as text.
pub(super) fn message(reply: &Value) -> String {
    match reply {
        Value::SimpleError(message) | Value::BulkError(message) => String::from_utf8_lossy(message).into_owned(),
        _ => alloc::format!("{reply}"),
    }
}
