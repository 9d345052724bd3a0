//! Leader election: querying other sentinels, voting and counting votes.

use alloc::borrow::ToOwned;
use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::parts::part;
use crate::resp::{Bytes, Value};
use crate::sentinel::configuration::settings::Profile;
use crate::sentinel::failover::state::FailoverState;
use crate::sentinel::machine::{Millis, NEVER, Sentinel};
use crate::sentinel::monitoring::instance::Flags;
use crate::sentinel::monitoring::links::PendingKind;
use crate::sentinel::reports::events::EventKind;
use crate::sentinel::reports::trace::Trace;

/// The range of the random delay that spreads out failover starts, in milliseconds.
pub(crate) const MAX_DESYNC: u64 = 1_000;

part! {
    /// This sentinel's vote in the elections about one master.
    #[derive(Clone, Debug, Default, PartialEq, Eq)]
    struct Ballot(BallotFields) {
        /// The run ID that it voted for in `epoch`. It is not persisted, and a reset clears it.
        candidate: Option<String>,
        /// The epoch of its last vote. It is persisted, and a vote needs a higher one, so no epoch gets two.
        epoch: u64,
        /// Whether another sentinel's down report or vote is stored and has yet to expire.
        has_peer_replies: bool,
    }
}

impl Ballot {
    pub(crate) fn restore_epoch(&mut self, epoch: u64) {
        self.edit().epoch = epoch;
    }

    pub(crate) fn forget_candidate(&mut self) {
        self.edit().candidate = None;
    }
}

impl Sentinel {
    /// Asks the other sentinels whether the master is down, and for their votes during a failover
    /// (`sentinelAskMasterStateToOtherSentinels`). Returns whether the next tick must call this again, to repeat a
    /// request or to expire a reply.
    pub(crate) fn ask_other_sentinels(&mut self, group: usize, forced: bool, now: Millis) -> bool {
        let mut has_replies = false;
        let master = self.groups[group].master;
        // A coordinated failover needs votes even though the master is up.
        let needs_votes = self.is_coordinated(group) && self.groups[group].failover.state == FailoverState::WaitStart;
        let down = needs_votes || self.instances[master].is(Flags::S_DOWN);
        if !down && !self.groups[group].ballot.has_peer_replies {
            return false;
        }
        let ask_period = self.config.timing.ask;
        let mut down_query: Option<Vec<Bytes>> = None;
        for at in 0..self.groups[group].sentinels.len() {
            let index = self.groups[group].sentinels[at];
            let peer = &mut self.instances[index];
            let elapsed = now.saturating_sub(peer.peer.last_down_reply);
            if elapsed > ask_period.saturating_mul(5) {
                peer.expire_report();
            }
            has_replies |= peer.is(Flags::MASTER_DOWN) || peer.peer.leader.is_some();
            if !down || self.links[peer.link].disconnected || (!forced && elapsed < ask_period) {
                continue;
            }
            let argv = match &down_query {
                Some(argv) => argv.clone(),
                None => down_query.insert(self.down_query(group, index)).clone(),
            };
            self.send(index, PendingKind::Ask, argv);
        }
        self.groups[group].ballot_mut().edit().has_peer_replies = has_replies;
        has_replies || down
    }

    fn down_query(&self, group: usize, index: usize) -> Vec<Bytes> {
        let state = &self.groups[group];
        let address = &self.instances[state.master].address;
        let candidate = state.failover.state > FailoverState::None;
        let epoch = match self.config.profile {
            // Redis uses the current epoch, even if another failover attempt has raised it since.
            Profile::Compat => self.epoch.current,
            Profile::Strict if candidate => state.failover.epoch,
            Profile::Strict => self.epoch.current,
        };
        Vec::from([
            self.renamed(index, "SENTINEL"),
            "is-master-down-by-addr".into(),
            self.announced(address).into(),
            address.port.to_string().into(),
            epoch.to_string().into(),
            if candidate { self.config.id.as_str() } else { "*" }.into(),
        ])
    }

    /// Records a peer's down report and vote (`sentinelReceiveIsMasterDownReply`).
    pub(crate) fn ask_reply(&mut self, index: usize, reply: &Value, now: Millis) {
        let Value::Array(items) = reply else {
            return self.trace_ignored_reply(index, "SENTINEL is-master-down-by-addr");
        };
        let [Value::Integer(down), Value::BulkString(leader), Value::Integer(epoch)] = &items[..] else {
            return self.trace_ignored_reply(index, "SENTINEL is-master-down-by-addr");
        };
        // If this master was never down, the request was about the previous master.
        let was_down = self.instances[self.groups[self.instances[index].group].master].s_down_since != NEVER;
        let peer = &mut self.instances[index];
        peer.record_report(*down == 1, now);
        if !was_down {
            peer.mark_report_stale();
        }
        if &leader[..] != b"*" {
            // Redis stores the epoch in an unsigned field.
            peer.record_vote(String::from_utf8_lossy(leader).into_owned(), epoch.cast_unsigned());
        }
        let group = peer.group;
        self.groups[group].ballot_mut().edit().has_peer_replies = true;
        self.schedule.wake(self.groups[group].master);
    }

    /// Handles a vote request, and returns the new or existing vote with its epoch (`sentinelVoteLeader`). The reply is
    /// held back until the vote is durable.
    pub(crate) fn vote(&mut self, group: usize, epoch: u64, run_id: &str, now: Millis) -> (Option<String>, u64) {
        let master = self.groups[group].master;
        if epoch > self.epoch.current {
            self.adopt_epoch(master, epoch);
        }
        let own = run_id.eq_ignore_ascii_case(&self.config.id);
        let strict = self.config.profile == Profile::Strict;
        // In `strict`, a vote belongs to the requested epoch, even if another master has raised the current epoch.
        let current = strict || self.epoch.current <= epoch;
        if self.groups[group].ballot.epoch < epoch && current {
            let vote_epoch = if strict { epoch } else { self.epoch.current };
            let ballot = self.groups[group].ballot_mut().edit();
            ballot.candidate = Some(run_id.to_owned());
            ballot.epoch = vote_epoch;
            self.flush();
            self.event(EventKind::VoteForLeader, Some(master), format!("{run_id} {vote_epoch}"));
            self.trace(|sentinel| Trace::VoteGiven {
                master: sentinel.groups[group].config.name.clone(),
                to: run_id.to_owned(),
                epoch: vote_epoch,
            });
            if !own {
                // Give the candidate time to finish before starting a failover here.
                let start = now.saturating_add(self.desync());
                self.groups[group].failover_mut().postpone(start);
            }
        } else {
            self.trace(|sentinel| {
                let state = &sentinel.groups[group];
                Trace::VoteKept {
                    master: state.config.name.clone(),
                    asked: run_id.to_owned(),
                    asked_epoch: epoch,
                    vote: state.ballot.candidate.clone(),
                    epoch: state.ballot.epoch,
                }
            });
        }
        let state = &self.groups[group];
        (state.ballot.candidate.clone(), state.ballot.epoch)
    }

    /// Raises the current epoch.
    pub(crate) fn adopt_epoch(&mut self, subject: usize, epoch: u64) {
        self.epoch.raise_to(epoch);
        self.flush();
        self.event(EventKind::NewEpoch, Some(subject), epoch.to_string());
    }

    pub(crate) fn desync(&mut self) -> Millis {
        Millis::try_from(self.random.below(MAX_DESYNC)).unwrap_or(0)
    }

    /// Returns the leader of `epoch`, if one is known (`sentinelGetLeader`). Also casts this sentinel's own vote.
    pub(crate) fn leader(&mut self, group: usize, epoch: u64, now: Millis) -> Option<String> {
        let counted_epoch = match self.config.profile {
            Profile::Compat => self.epoch.current,
            Profile::Strict => epoch,
        };
        let state = &self.groups[group];
        let mut votes: BTreeMap<String, u32> = BTreeMap::new();
        for &index in &state.sentinels {
            let peer = &self.instances[index].peer;
            if let Some(leader) = &peer.leader
                && peer.leader_epoch == counted_epoch
            {
                *votes.entry(leader.clone()).or_insert(0) += 1;
            }
        }
        let most = |votes: &BTreeMap<String, u32>| -> Option<(String, u32)> {
            let mut winner: Option<(&String, u32)> = None;
            for (run_id, &count) in votes.iter() {
                // On a tie, the first candidate wins.
                if winner.is_none_or(|(_, most)| count > most) {
                    winner = Some((run_id, count));
                }
            }
            winner.map(|(run_id, count)| (run_id.clone(), count))
        };
        let mut winner = most(&votes);
        let choice = winner
            .as_ref()
            .map_or_else(|| self.config.id.clone(), |(run_id, _)| run_id.clone());
        let (own_vote, own_epoch) = self.vote(group, epoch, &choice, now);
        if let Some(own_vote) = own_vote
            && own_epoch == epoch
        {
            let count = votes.entry(own_vote.clone()).or_insert(0);
            *count += 1;
            if winner.as_ref().is_none_or(|(_, most)| *count > *most) {
                winner = Some((own_vote, *count));
            }
        }
        let result = self.quorum_of(group, winner.as_ref().map_or(0, |(_, count)| *count));
        let elected = if result.can_elect { winner } else { None };
        self.trace(|sentinel| Trace::VotesCounted {
            master: sentinel.groups[group].config.name.clone(),
            epoch: counted_epoch,
            votes: votes.into_iter().collect(),
            voters: result.known,
            majority: result.majority,
            quorum: result.quorum,
            winner: elected.as_ref().map(|(run_id, _)| run_id.clone()),
        });
        elected.map(|(run_id, _)| run_id)
    }
}
