//! Manual failover: `CLUSTER FAILOVER`, plain or with `FORCE` or `TAKEOVER`.

use crate::cluster::bus::{Body, Header, MessageFlags, MessageKind, NodeFlags};
use crate::cluster::node::machine::{LinkId, Millis, Node};
use crate::cluster::node::peers::table::PeerIndex;
use crate::cluster::node::reports::output::Output;
use crate::cluster::node::reports::trace::Trace;
use crate::parts::part;
use crate::resp::Value;

use crate::cluster::node::commands::dispatch::{error, ok};

/// The time limit of a manual failover (`CLUSTER_MF_TIMEOUT`). Clients are paused for at most twice as long.
const TIMEOUT: Millis = 5_000;

part! {
    #[derive(Clone, Debug, Default, PartialEq, Eq)]
    #[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
    struct ManualFailover(ManualFailoverFields) {
        /// The deadline, or 0 if no manual failover is in progress.
        end: Millis,
        /// On a master: the replica that is taking over.
        replica: Option<PeerIndex>,
        /// On a replica: the offset at which the master paused writes.
        offset: Option<u64>,
        /// On a replica: whether the election may start.
        can_start: bool,
    }
}

impl Node {
    pub(crate) fn failover_command(&mut self, argv: &[&[u8]]) -> Value {
        let mode = argv.get(2).map(|mode| mode.to_ascii_lowercase());
        let (force, takeover) = match mode.as_deref() {
            None => (false, false),
            Some(b"force") => (true, false),
            Some(b"takeover") => (true, true),
            Some(_) => return error("syntax error"),
        };
        if self.myself().is_master() {
            return error("You should send CLUSTER FAILOVER to a replica");
        }
        let Some(master) = self.myself().replica_of else {
            return error("I'm a replica but my master is unknown to me");
        };
        let peer = &self.peers[master];
        if !force && (peer.is(NodeFlags::FAIL) || peer.link.is_none()) {
            return error("Master is down or failed, please use CLUSTER FAILOVER FORCE");
        }
        let link = peer.link;
        self.reset_manual_failover();
        self.manual.edit().end = self.now.saturating_add(TIMEOUT);
        self.trace(|_| Trace::ManualFailoverStarted);
        if takeover {
            self.bump_epoch();
            self.replace_master();
        } else if force {
            self.manual.edit().can_start = true;
        } else if let Some(link) = link {
            self.send(link, Body::ManualFailoverStart, MessageFlags::default());
        }
        ok()
    }

    /// Pauses client writes at the request of one of this master's replicas.
    pub(crate) fn pause_for(&mut self, link: LinkId, sender: PeerIndex) {
        if self.peers[sender].replica_of != Some(self.peers.me) {
            return;
        }
        self.reset_manual_failover();
        self.manual.edit().end = self.now.saturating_add(TIMEOUT);
        self.manual.edit().replica = Some(sender);
        self.push(Output::PauseWrites {
            until: self.now.saturating_add(TIMEOUT * 2),
        });
        self.trace(|_| Trace::ManualFailoverStarted);
        // The ping carries the offset at which writes were paused.
        self.send_ping(link, MessageKind::Ping);
    }

    /// Records the offset at which this replica's master has paused writes for it.
    pub(crate) fn note_paused_master(&mut self, sender: PeerIndex, header: &Header) {
        let is_waiting = self.manual.end != 0 && self.manual.offset.is_none();
        let paused = header.message_flags.has(MessageFlags::PAUSED);
        if is_waiting && paused && self.myself().is_replica() && self.myself().replica_of == Some(sender) {
            self.manual.edit().offset = Some(header.offset);
            self.deferred.check_manual_failover();
            self.trace(|_| Trace::ManualFailoverOffset { offset: header.offset });
        }
    }

    /// `clusterHandleManualFailover`.
    pub(crate) fn handle_manual_failover(&mut self) {
        let Some(offset) = self
            .manual
            .offset
            .filter(|_| self.manual.end != 0 && !self.manual.can_start)
        else {
            return;
        };
        if offset == self.replication.offset {
            self.manual.edit().can_start = true;
            self.deferred.check_failover();
            self.trace(|_| Trace::ManualFailoverReady);
        } else {
            self.deferred.check_manual_failover();
        }
    }

    /// `manualFailoverCheckTimeout`.
    pub(crate) fn check_manual_timeout(&mut self) {
        if self.manual.end != 0 && self.manual.end < self.now {
            self.trace(|_| Trace::ManualFailoverTimedOut);
            self.reset_manual_failover();
        }
    }

    /// `resetManualFailover`.
    pub(crate) fn reset_manual_failover(&mut self) {
        if self.manual.replica.is_some() {
            self.push(Output::ResumeWrites);
        }
        self.manual = ManualFailover::default();
    }

    /// Resumes writes if the replica that was taking over is being removed.
    pub(crate) fn forget_manual_replica(&mut self, removed: PeerIndex) {
        if self.manual.replica == Some(removed) {
            self.manual.edit().replica = None;
            self.push(Output::ResumeWrites);
        }
    }
}
