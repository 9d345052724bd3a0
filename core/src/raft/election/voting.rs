//! Elections: campaigning, voting and counting (§5.2 and §5.4.1 of the paper; §9.6 of the dissertation for pre-votes).

use crate::raft::broken_rules::BrokenRule;
use crate::raft::error::Error;
use crate::raft::membership::quorum::VoteResult;
use crate::raft::message::{Message, MessageKind, NONE, NodeId};
use crate::raft::node::saved::saved;
use crate::raft::node::state::{Raft, Role};
use crate::raft::replication::log::EntryId;
use crate::raft::trace::{Trace, VoteRefusal};

/// The type of an election campaign.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Campaign {
    /// A pre-vote, to learn whether the node could win.
    PreElection,
    /// A regular election, usually after the election timeout.
    Election,
    /// An election that the leader requested, for a leadership transfer.
    Transfer,
}

saved!(enum Campaign { 0 => PreElection, 1 => Election, 2 => Transfer });

/// The context of a vote request during a leadership transfer. It overrides the leader lease (§4.2.3).
const CAMPAIGN_TRANSFER: &[u8] = b"CampaignTransfer";

impl Raft {
    /// Starts an election, if the node is eligible.
    pub(crate) fn hup(&mut self) -> Result<(), Error> {
        let campaign = if self.config.pre_vote {
            Campaign::PreElection
        } else {
            Campaign::Election
        };
        self.hup_for(campaign)
    }

    pub(crate) fn hup_for(&mut self, campaign: Campaign) -> Result<(), Error> {
        let term = self.term;
        if self.role == Role::Leader {
            self.tracer.emit(|| Trace::HupIgnoredAsLeader);
            return Ok(());
        }
        if !self.is_promotable() {
            self.tracer.emit(|| Trace::HupUnpromotable);
            return Ok(());
        }
        // Rule 10: otherwise two configurations could each elect a leader.
        if self.log.has_conf_change(self.log.applied, self.log.committed) {
            self.tracer.emit(|| Trace::HupPendingConfChange { term });
            return Ok(());
        }
        // Rule 40: the lease promise also binds the node's own vote, so delay the election until it expires.
        if campaign != Campaign::Transfer && self.promised_ticks() > 0 {
            self.election_timeout = self.election_elapsed + self.promised_ticks();
            return Ok(());
        }
        self.tracer.emit(|| Trace::ElectionStarted { term, campaign });
        self.campaign(campaign);
        Ok(())
    }

    fn campaign(&mut self, campaign: Campaign) {
        let (kind, term) = match campaign {
            Campaign::PreElection => {
                self.become_pre_candidate();
                (MessageKind::PreVote, self.term + 1)
            }
            Campaign::Election | Campaign::Transfer => {
                self.become_candidate();
                (MessageKind::Vote, self.term)
            }
        };
        let (last, priority) = (self.last(), self.config.priority);
        let commit = match self.config.commit_by_vote {
            true => EntryId {
                index: self.log.committed,
                term: self.log.term(self.log.committed).unwrap_or(0),
            },
            false => EntryId::default(),
        };
        // Rule 35: a vote is granted for the log that the request describes. If a crash lost that log and the term, the
        // node could campaign in the same term again and count the late grant for a shorter log.
        let waits_for_disk = kind == MessageKind::Vote
            && (self.log.has_unstable() || self.log.has_incoming_snapshot())
            && !self.rules.broken(BrokenRule::CampaignBeforeDurable);
        for &voter in self.members.config.voters().as_slice() {
            if voter == self.id() {
                // Like any other vote, the node's own counts only once it is durable (rule 2).
                self.send(response_to(kind), voter).term = term;
                continue;
            }
            let current = self.term;
            self.tracer.emit(|| Trace::VoteRequested {
                kind,
                to: voter,
                term: current,
                last,
            });
            let context = match campaign {
                Campaign::Transfer => CAMPAIGN_TRANSFER.to_vec(),
                _ => Default::default(),
            };
            let sent = self.send(kind, voter);
            sent.term = term;
            sent.index = last.index;
            sent.log_term = last.term;
            sent.commit = commit.index;
            sent.commit_term = commit.term;
            sent.priority = priority;
            sent.context = context;
            if waits_for_disk {
                self.after_append.extend(self.messages.pop());
            }
        }
    }

    /// Rule 5: returns whether to ignore a vote request because the leader was active within the minimum election
    /// timeout.
    pub(crate) fn ignores_in_lease(&mut self, message: &Message) -> bool {
        let in_lease = self.config.check_quorum
            && self.lead != NONE
            && self.election_elapsed < self.config.election_tick
            && message.context != CAMPAIGN_TRANSFER;
        if in_lease {
            let (term, vote, last) = (self.term, self.vote, self.last());
            let remaining = self.config.election_tick - self.election_elapsed;
            self.tracer.emit(|| Trace::VoteIgnoredInLease {
                kind: message.kind,
                from: message.from,
                term,
                vote,
                last,
                candidate: candidate(message),
                remaining,
            });
        }
        in_lease
    }

    /// Handles a vote or pre-vote request.
    pub(crate) fn handle_vote(&mut self, message: &Message) -> Result<(), Error> {
        let (kind, to, term, vote, last) = (message.kind, message.from, self.term, self.vote, self.last());
        let candidate = candidate(message);
        let response = response_to(kind);
        match self.vote_refusal(message) {
            None => {
                self.tracer.emit(|| Trace::VoteCast {
                    kind,
                    to,
                    term,
                    vote,
                    last,
                    candidate,
                });
                // Rule 4: a grant carries the request's term, or a pre-candidate would discard it as stale.
                self.send(response, to).term = message.term;
                if kind == MessageKind::Vote {
                    // Rule 3: only a real vote changes local state.
                    self.election_elapsed = 0;
                    self.vote = to;
                }
            }
            Some(reason) => {
                self.tracer.emit(|| Trace::VoteRefused {
                    kind,
                    to,
                    term,
                    vote,
                    last,
                    candidate,
                    reason,
                });
                self.refuse_vote(response, to);
            }
        }
        self.commit_by_vote(message)
    }

    pub(crate) fn refuse_vote(&mut self, response: MessageKind, to: NodeId) {
        let (commit, by_vote, is_non_voter) = (self.log.committed, self.config.commit_by_vote, self.is_non_voter());
        let commit_term = self.log.term(commit).unwrap_or(0);
        let refusal = self.send(response, to);
        refusal.reject = true;
        if by_vote {
            (refusal.commit, refusal.commit_term) = (commit, commit_term);
        }
        // Rule 39: this node cannot become leader, and the candidate may need its vote only because it has not learned
        // of the removal. The term goes in `log_term`, which etcd and raft-rs both have, and is never 0.
        if is_non_voter {
            (refusal.commit, refusal.log_term) = (commit, commit_term.max(1));
        }
    }

    /// Rule 39: handles a refusal that has a commit index. The node that is behind learns the other's.
    #[cold]
    pub(crate) fn compare_commit_indexes(&mut self, message: &Message) {
        let is_vote = matches!(message.kind, MessageKind::VoteResp | MessageKind::PreVoteResp);
        if !is_vote || self.role == Role::Leader {
            return;
        }
        self.learn_commit(EntryId {
            index: message.commit,
            term: message.log_term,
        });
        let commit = self.log.committed;
        // The sender may have the longest log, and not campaign only because it has missed its promotion.
        if message.log_term != 0 && message.commit < commit {
            let log_term = self.log.term(commit).unwrap_or(0);
            let sent = self.send(MessageKind::PreVoteResp, message.from);
            sent.reject = true;
            sent.commit = commit;
            sent.log_term = log_term;
        }
    }

    /// Returns whether this node knows the voters and is not one of them.
    pub(crate) fn is_non_voter(&self) -> bool {
        let members = &self.members.config;
        !members.incoming.is_empty() && !members.is_voter(self.id()) && !self.rules.broken(BrokenRule::HideRemoval)
    }

    /// Rejects a vote or pre-vote request from an earlier term, so that the sender learns the current term (rule 6).
    pub(crate) fn refuse_stale_request(&mut self, message: &Message) {
        let (kind, to, term, vote, last) = (message.kind, message.from, self.term, self.vote, self.last());
        let reason = VoteRefusal::EarlierTerm;
        let candidate = candidate(message);
        self.tracer.emit(|| Trace::VoteRefused {
            kind,
            to,
            term,
            vote,
            last,
            candidate,
            reason,
        });
        self.refuse_vote(response_to(kind), to);
    }

    /// Returns the reason to refuse the vote, if any (rule 3). A learner votes too, because it may have been promoted
    /// without knowing it (rule 9).
    pub(crate) fn vote_refusal(&self, message: &Message) -> Option<VoteRefusal> {
        // Rule 40: a lease promise outlasts a restart and a change of term.
        let is_promised = self.promised_ticks() > 0 && message.context != CAMPAIGN_TRANSFER;
        let first = self.vote == NONE && self.lead == NONE && !is_promised;
        let about_future = message.kind == MessageKind::PreVote && message.term > self.term;
        if self.vote != message.from && !first && !about_future {
            return Some(if self.vote == NONE {
                VoteRefusal::LeaderKnown
            } else {
                VoteRefusal::VotedForAnother
            });
        }
        let candidate = candidate(message);
        if !self.log.is_up_to_date(candidate) && !self.rules.broken(BrokenRule::VoteWithoutLogCheck) {
            return Some(VoteRefusal::LogBehind);
        }
        // Rule 42: a node insists on its priority only if it could win in the candidate's place.
        if message.priority < self.config.priority && candidate == self.last() && self.is_promotable() {
            return Some(VoteRefusal::LowerPriority);
        }
        None
    }

    /// Records a vote response, and acts on the result if the election is decided.
    pub(crate) fn handle_vote_response(&mut self, message: &Message) -> Result<(), Error> {
        let (kind, from, term, granted) = (message.kind, message.from, self.term, !message.reject);
        self.tracer.emit(|| Trace::VoteReceived {
            kind,
            from,
            term,
            granted,
        });
        // Rule 8: only a voter's first response counts.
        if !self.votes.iter().any(|(voter, _)| *voter == from) {
            self.votes.push((from, granted));
        }
        let count = |wanted| {
            let counts =
                |(voter, granted): &&(NodeId, bool)| *granted == wanted && self.members.config.is_voter(*voter);
            self.votes.iter().filter(counts).count()
        };
        let (granted, rejected) = (count(true), count(false));
        self.tracer.emit(|| Trace::VotesCounted {
            kind,
            granted,
            rejected,
        });
        let vote = |voter| {
            self.votes
                .iter()
                .find(|(other, _)| *other == voter)
                .map(|(_, granted)| *granted)
        };
        match self.members.config.vote_result(vote) {
            VoteResult::Won if self.role == Role::PreCandidate => self.campaign(Campaign::Election),
            // Rule 35: the node's own vote arrives once the term is durable. A leader that lost its term in a crash
            // could win it a second time.
            VoteResult::Won if vote(self.id()).is_none() && !self.rules.broken(BrokenRule::LeadBeforeDurable) => {}
            VoteResult::Won => {
                self.become_leader();
                self.broadcast_append();
            }
            // Rule 8: use the node's own term, because a pre-vote rejection may carry another.
            VoteResult::Lost => self.become_follower(self.term, NONE),
            VoteResult::Pending => {}
        }
        self.commit_by_vote(message)
    }

    /// Learns the commit index from a vote message, as raft-rs does. An entry with that index and term is committed in
    /// any log that contains it.
    fn commit_by_vote(&mut self, message: &Message) -> Result<(), Error> {
        let reported = EntryId {
            index: message.commit,
            term: message.commit_term,
        };
        if self.config.commit_by_vote && self.role != Role::Leader {
            self.learn_commit(reported);
        }
        Ok(())
    }

    fn learn_commit(&mut self, committed: EntryId) {
        let before = self.log.committed;
        if !self.log.maybe_commit(committed) {
            return;
        }
        // Rule 10: after a newly committed membership change, a candidate might count votes of removed voters.
        let candidate = matches!(self.role, Role::Candidate | Role::PreCandidate);
        if candidate && self.log.has_conf_change(before, self.log.committed) {
            self.become_follower(self.term, NONE);
        }
    }

    /// Rule 11: starts an election on the leader's request, immediately and without a pre-vote.
    pub(crate) fn handle_timeout_now(&mut self, message: &Message) -> Result<(), Error> {
        let (from, term, role) = (message.from, self.term, self.role);
        if role != Role::Follower {
            self.tracer.emit(|| Trace::TimeoutNowIgnored { from, term, role });
            return Ok(());
        }
        self.tracer.emit(|| Trace::TimeoutNowReceived { from, term });
        self.hup_for(Campaign::Transfer)
    }
}

fn candidate(message: &Message) -> EntryId {
    EntryId {
        term: message.log_term,
        index: message.index,
    }
}

pub(crate) fn response_to(kind: MessageKind) -> MessageKind {
    match kind {
        MessageKind::PreVote => MessageKind::PreVoteResp,
        _ => MessageKind::VoteResp,
    }
}
