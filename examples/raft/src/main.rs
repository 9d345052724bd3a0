//! One member of a Raft group that replicates a map over TCP. The group tolerates the failure of a minority.
//!
//! ```console
//! $ raft-node --id 1 --peers 1=127.0.0.1:7001,2=127.0.0.1:7002,3=127.0.0.1:7003 --data /tmp/node-1
//! $ echo "PUT colour blue" | nc 127.0.0.1 7001
//! OK
//! ```
//!
//! Read `server.rs` first: it implements the driver contract of `quorate::raft` step by step. The other files are the
//! parts that any Raft application needs: the state machine (`map.rs`), the log (`storage.rs`) and the transport
//! (`network.rs`).
//!
//! Clients send one request per line:
//!
//! | Request | Reply |
//! |---|---|
//! | `PUT key value` | `OK` |
//! | `CAS key expected value`, with `-` for a missing key | `OK`, or `NO current-value` |
//! | `GET key`, to any member | `VALUE value` or `NONE`; the read is linearizable |
//! | `STATUS` | this member's Raft status |
//! | `DUMP` | `DUMP n` and this member's n pairs, which may be stale |
//!
//! A request can also fail:
//!
//! | Reply | Meaning |
//! |---|---|
//! | `LEADER id address` | not executed; send it to that member |
//! | `RETRY` | not executed, for example because there is no leader |
//! | `UNKNOWN` | it may or may not be executed |
//! | `ERR reason` | the request is invalid |
//!
//! The membership is fixed by `--peers`, which must be the same for all members. There is no graceful shutdown: the
//! process can be killed at any moment, and recovers from its data folder.

mod map;
mod network;
mod server;
mod storage;

use std::collections::BTreeMap;
use std::error::Error;
use std::net::{SocketAddr, TcpListener};
use std::path::PathBuf;
use std::process::ExitCode;
use std::sync::mpsc::sync_channel;

use quorate::raft::NodeId;

use crate::network::Peers;
use crate::server::Server;
use crate::storage::Storage;

const USAGE: &str =
    "usage: raft-node --id N --peers 1=HOST:PORT,2=HOST:PORT,... --data FOLDER [--snapshot-every ENTRIES]";
/// The capacity of the server's event queue. Senders block when it is full.
const EVENT_QUEUE: usize = 4096;

fn main() -> ExitCode {
    match run() {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("raft-node: {error}");
            ExitCode::FAILURE
        }
    }
}

fn run() -> Result<(), Box<dyn Error>> {
    let options = Options::parse(std::env::args().skip(1)).ok_or(USAGE)?;
    let members = options.members;
    let own = members.get(&options.id).ok_or("--peers does not name --id")?;
    let voters: Vec<NodeId> = members.keys().copied().collect();

    let storage = Storage::open(&options.data, &voters)?;
    let listener = TcpListener::bind(own)?;
    let (sender, events) = sync_channel(EVENT_QUEUE);
    let others = members.iter().filter(|(id, _)| **id != options.id);
    let peers = Peers::new(others.map(|(id, address)| (*id, *address)), &sender);
    let mut server = Server::new(options.id, members, storage, peers, options.snapshot_every)?;
    network::listen(listener, sender);
    server.run(&events)
}

struct Options {
    id: NodeId,
    members: BTreeMap<NodeId, SocketAddr>,
    data: PathBuf,
    /// How many entries are applied between two snapshots.
    snapshot_every: u64,
}

impl Options {
    fn parse(mut args: impl Iterator<Item = String>) -> Option<Self> {
        let (mut id, mut members, mut data, mut snapshot_every) = (None, None, None, 10_000);
        while let Some(name) = args.next() {
            let value = args.next()?;
            match name.as_str() {
                "--id" => id = Some(value.parse().ok()?),
                "--peers" => members = Some(value.split(',').map(member).collect::<Option<_>>()?),
                "--data" => data = Some(PathBuf::from(value)),
                "--snapshot-every" => snapshot_every = value.parse().ok().filter(|entries| *entries > 0)?,
                _ => return None,
            }
        }
        Some(Self {
            id: id?,
            members: members?,
            data: data?,
            snapshot_every,
        })
    }
}

fn member(text: &str) -> Option<(NodeId, SocketAddr)> {
    let (id, address) = text.split_once('=')?;
    Some((id.parse().ok()?, address.parse().ok()?))
}
