//! Checks that a receiver and its replicas read the source's `DUMP` format. A replica that does not drops each moved
//! key, and stays linked.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::releases::{ELEMENT_LENGTHS, misreads};
use crate::cluster::Address;
use crate::cluster::operation::connections::{Peer, Pipeline};
use crate::cluster::operation::obstacle::{Obstacle, text};
use crate::cluster::operation::planner::Planner;
use crate::cluster::operation::risk::Risk;
use crate::cluster::operation::survey::Survey;
use crate::cluster::operation::survey::status::Status;
use crate::cluster::operation::task::{Kind, Task};
use crate::resp::Value;

/// Valkey's own RDB versions start here. It refuses those of Redis from 12 on (`rdbIsVersionAccepted`).
const FIRST_VALKEY_FORMAT: u16 = 80;
const FIRST_FOREIGN_FORMAT: u16 = 12;

#[derive(Clone)]
pub(crate) enum Comparison {
    OfSource { source: Server, readers: Vec<Server> },
    OfReader { source: Server, reader: Server },
}

#[derive(Clone)]
pub(crate) struct Server {
    peer: Peer,
    version: String,
    /// The primary that it replicates.
    primary: Option<Address>,
    /// The lowest RDB version of its release, for a server that gives no dump.
    assumed: u16,
    /// The RDB version in its dump.
    format: Option<u16>,
}

impl Server {
    fn new(node: &Status, primary: Option<&Status>) -> Self {
        let assumed = match node.release()[..] {
            _ if node.number("valkey_version") >= 9 => FIRST_VALKEY_FORMAT,
            [0..=6, _] => 9,
            [7, 0] => 10,
            [7, 2] => 11,
            _ => FIRST_FOREIGN_FORMAT,
        };
        Self {
            peer: node.peer.clone(),
            version: node.version(),
            primary: primary.map(|primary| primary.address().clone()),
            assumed,
            format: None,
        }
    }

    fn query(&self, comparison: Comparison) -> Task {
        let query = Pipeline::of(&["FUNCTION", "DUMP"]).and(&["CONFIG", "GET", "rdb-version-check"]);
        Task::new(&self.peer, query, Kind::Format(comparison))
    }

    /// A dump ends with its version in two bytes, and a checksum in eight (`verifyDumpPayload`).
    fn read_format(&mut self, replies: &[Value]) {
        if let Some(Value::BulkString(dump)) = replies.first()
            && let Some(&[low, high, ..]) = dump.last_chunk::<10>()
        {
            self.format = Some(u16::from_le_bytes([low, high]));
        }
    }

    fn reads(&self, source: &Self) -> bool {
        let (own, other) = self.format.zip(source.format).unwrap_or((self.assumed, source.assumed));
        let is_foreign = own >= FIRST_VALKEY_FORMAT && (FIRST_FOREIGN_FORMAT..FIRST_VALKEY_FORMAT).contains(&other);
        other <= own && !is_foreign
    }
}

/// Returns whether a node may be unable to load a primary's snapshot, to judge by their versions.
pub(crate) fn may_not_replicate(replica: &Status, primary: &Status) -> bool {
    !Server::new(replica, None).reads(&Server::new(primary, None)) || replica.release() < primary.release()
}

/// Describes the consequence of [`may_not_replicate`], for a sentence whose subject is the replica.
pub(crate) fn unreadable_snapshot(replica: &Status, primary: &Status) -> String {
    let (own, other) = (replica.version(), primary.version());
    format!("runs {own}, and may not read the snapshot of {other} as a replica of {primary}")
}

impl Planner {
    /// Fails if a future replica may never synchronize, or may misread its copy, unless that is allowed.
    pub(crate) fn check_future_replica(&mut self, replica: &Status, primary: &Status) -> Result<(), Obstacle> {
        if may_not_replicate(replica, primary) {
            let harm = unreadable_snapshot(replica, primary);
            self.take_risk(Risk::LessRedundancy, replica.address(), &harm, "upgrade or remove it")?;
        }
        self.require_faithful_copy(replica, primary)
    }

    /// Fails if a replica's copy of a primary may be damaged, unless that is allowed.
    pub(crate) fn require_faithful_copy(&mut self, replica: &Status, primary: &Status) -> Result<(), Obstacle> {
        let Some(node) = misreads(replica, primary).filter(|_| primary.keys() > 0) else {
            return Ok(());
        };
        let (harm, remedy) = (ELEMENT_LENGTHS.describe(node), ELEMENT_LENGTHS.remedy(node));
        self.take_risk(Risk::ServerFaults, node.address(), &harm, &remedy)
    }

    /// Queues the tasks that fail if a node of the receiver's shard would refuse the source's keys. They write nothing.
    pub(crate) fn compare_formats(&mut self, survey: &Survey, from: &Status, to: &Status) {
        let source = Server::new(from, None);
        let replicas = survey
            .replicas_of(to.id())
            .map(|replica| Server::new(replica, Some(to)));
        let shard = [Server::new(to, None)].into_iter().chain(replicas);
        let readers = Vec::from_iter(shard.filter(|reader| reader.version != source.version));
        if !readers.is_empty() {
            self.tasks
                .push_back(source.clone().query(Comparison::OfSource { source, readers }));
        }
    }
}

impl Comparison {
    pub(crate) fn replied(self, replies: &[Value]) -> Result<Vec<Task>, Obstacle> {
        match self {
            Self::OfSource { mut source, readers } => {
                source.read_format(replies);
                let ask = |reader: Server| {
                    let source = source.clone();
                    reader.clone().query(Self::OfReader { source, reader })
                };
                Ok(readers.into_iter().map(ask).collect())
            }
            Self::OfReader { source, mut reader } => {
                reader.read_format(replies);
                let setting = replies.last().and_then(|reply| reply.items().last());
                if reader.reads(&source) || setting.is_some_and(|setting| text(setting) == "relaxed") {
                    return Ok(Vec::new());
                }
                let remedy = match &reader.primary {
                    Some(primary) => {
                        &format!("as a replica of {primary} it would drop the keys, so upgrade or remove it")
                    }
                    None => "upgrade it",
                };
                let reason = format!(
                    "cannot read the DUMP format of {}, which runs {} and not {}; {remedy} first",
                    source.peer.address, source.version, reader.version
                );
                Err(Obstacle::invalid(&reader.peer.address, reason))
            }
        }
    }
}
