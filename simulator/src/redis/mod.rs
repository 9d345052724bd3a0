//! The parts that Sentinel and Cluster worlds share: the simulated `redis-server`, the messages on its connections, and
//! the tracking of acknowledged writes.
//!
//! It may import `base` and `scene`.

mod client;
mod data;
pub(crate) mod gate;
mod keyspace;
pub(crate) mod last_heard;
pub(crate) mod limits;
#[cfg(feature = "lua")]
mod lua;
pub(crate) mod node_id;
pub(crate) mod payload;
mod questions;
pub(crate) mod server;
#[cfg(feature = "all-kinds")]
mod stale_master;
mod tracker;
pub(crate) mod view;
mod workload;
pub(crate) mod worst_disk;

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use quorate::cluster::keys_of;
use quorate::replication::{History, HistoryCause, ReplicationId};
use quorate::resp::{Bytes, Value};

use crate::base::network::Address;
use crate::base::time::Time;
use crate::scene::effects::Effects;
pub(crate) use client::{Client, encode};
pub(crate) use data::{Data, KeyChange};
pub(crate) use keyspace::encode_reply;
#[cfg(feature = "lua")]
pub(crate) use lua::sha1_hex;
use payload::{Body, Payload};
pub(crate) use questions::{answer, undone};
#[cfg(feature = "all-kinds")]
pub(crate) use server::Interruption;
pub(crate) use server::{Condition, Redis, Settings, Subscription, User, password_digest, role_name};
#[cfg(feature = "all-kinds")]
pub(crate) use stale_master::missed_writes;
pub(crate) use tracker::{WriteTracker, server};

/// The ID of a write: the client's number and the operation's serial number.
pub(crate) type Write = u64;

/// An observation about servers and their clients, for the invariant checkers.
#[derive(Clone, Debug)]
pub(crate) enum Fact {
    /// A server executed a client's write, which ends at `offset` in history `id`.
    Executed {
        write: Write,
        id: ReplicationId,
        offset: u64,
    },
    /// A client received the acknowledgement of its write.
    Acknowledged(Write),
    /// A guest's command changed data.
    GuestWrote(Write),
    /// A guest, or its script, used a command that real servers have and simulated ones lack.
    Unsupported(String),
    /// A server's dataset was replaced. Holds the previous one.
    DataReplaced(data::Shared),
    /// A server's current replication ID and offset.
    Position(History),
    /// A server's replication ID changed.
    HistoryChanged(History, HistoryCause),
    /// A server lost its data.
    DataLost,
    /// A server deleted the keys of these writes.
    Dropped(Vec<Write>),
    /// A server heard from the replica on this connection.
    HeardFromReplica(u64),
    /// A server's clock ticked.
    Ticked,
    /// A server started or changed its role, which discards when it last heard from each replica.
    ReplicasReset,
    /// A server received an invalid input, or reached an invalid state.
    Broken(String),
}

// ---- addresses and clocks

const VERSION: &str = "7.0.15";
pub(crate) const SERVER_PORT: u16 = 6_379;
/// The Unix time in milliseconds at which every world starts.
const BEGINNING_MS: i64 = 1_700_000_000_000;

/// Returns a machine's IP address.
pub(crate) fn host(node: u64) -> String {
    format!("10.0.{}.{}", node / 256, node % 256)
}

/// Returns the host name that resolves to a machine's IP address.
pub(crate) fn host_name(node: u64) -> String {
    format!("node-{node}")
}

/// Returns the machine with the given IP address or host name.
pub(crate) fn node_at(host: &str) -> Option<u64> {
    if let Some(node) = host.strip_prefix("node-") {
        return node.parse().ok();
    }
    let (high, low) = host.strip_prefix("10.0.")?.split_once('.')?;
    let (high, low): (u64, u64) = (high.parse().ok()?, low.parse().ok()?);
    high.checked_mul(256)?.checked_add(low)
}

/// Returns the IP address of a machine or client.
pub(crate) fn host_of(address: Address) -> String {
    match address {
        Address::Node(node) => host(node),
        Address::Client(client) => format!("10.1.0.{client}"),
    }
}

/// Returns a machine's run ID. `incarnation` numbers its starts, and is constant if the ID survives restarts.
pub(crate) fn run_id(node: u64, incarnation: u64) -> String {
    let hash = crate::base::hash::hash(format!("{node} {incarnation}").as_bytes());
    format!(
        "{node:04x}{incarnation:04x}{hash:016x}{:016x}",
        hash.rotate_left(29) ^ 0x5bd1_e995
    )
}

/// Returns the lines of `INFO server` that describe the process and its host, for servers and sentinels.
pub(crate) fn host_fields(uptime: Time) -> String {
    let seconds = uptime / crate::base::time::SECOND;
    format!(
        "os:Quorate\r\narch_bits:64\r\nprocess_id:1\r\nuptime_in_seconds:{seconds}\r\nuptime_in_days:{}\r\nhz:10\r\n",
        seconds / 86_400
    )
}

/// Returns the Unix time in milliseconds on a clock that is `ahead_ms` ahead.
pub(crate) fn clock_ms(now: Time, ahead_ms: i64) -> i64 {
    BEGINNING_MS
        .saturating_add((now / 1_000).cast_signed())
        .saturating_add(ahead_ms)
}

// ---- values

pub(crate) fn ok() -> Value {
    Value::SimpleString("OK".into())
}

pub(crate) fn error(text: &str) -> Value {
    Value::SimpleError(text.into())
}

pub(crate) fn bulk(text: &str) -> Value {
    Value::BulkString(text.into())
}

pub(crate) fn text(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).into_owned()
}

/// Returns the keys of a command, or none if it is invalid.
pub(crate) fn keys_in(argv: &[Bytes]) -> impl Iterator<Item = &Bytes> {
    let positions = keys_of(argv).unwrap_or_default();
    positions.into_iter().filter_map(|key| argv.get(key.index as usize))
}

pub(crate) fn command(words: &[&str]) -> Vec<Bytes> {
    words.iter().map(|word| Bytes::from(*word)).collect()
}

pub(crate) fn write_of(client: u64, serial: u64) -> Write {
    client << 32 | serial
}

pub(crate) fn write_name(write: Write) -> String {
    format!("c{}#{}", write >> 32, write & 0xffff_ffff)
}

pub(crate) fn write_named(name: &str) -> Option<Write> {
    let (client, serial) = name.strip_prefix('c')?.split_once('#')?;
    Some(client.parse::<u64>().ok()? << 32 | serial.parse::<u64>().ok()?)
}

// ---- sending

pub(crate) fn send(to: Address, connection: u64, body: Body, effects: &mut Effects) {
    let payload = Payload::new(connection, body);
    effects.sends.push((to, crate::kinds::Payload::Redis(payload)));
}

/// Returns the write ID of the `nth` command on a guest's connection, counted from 1. Both ends count the commands.
pub(crate) fn guest_write(connection: u64, nth: u64) -> Write {
    write_of(1_000 + u64::from(connection as u32), nth)
}
