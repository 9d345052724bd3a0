//! Group membership and membership changes (§4 of the dissertation; etcd's `confchange`).

use alloc::vec::Vec;
use core::fmt;

use super::quorum::{self, Acked, VoteResult};
use crate::raft::message::{ConfChangeKind, ConfChangeSingle, ConfChangeV2, ConfState, NodeId};
use crate::raft::node::saved::{Saved, Sink, Source, saved};
use crate::raft::replication::progress::{Progress, Window};

/// A sorted set of node IDs. Groups are small, so a sorted array is faster than a tree.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct IdSet(Vec<NodeId>);

impl IdSet {
    pub(crate) fn insert(&mut self, id: NodeId) {
        if let Err(position) = self.0.binary_search(&id) {
            self.0.insert(position, id);
        }
    }

    fn remove(&mut self, id: NodeId) {
        if let Ok(position) = self.0.binary_search(&id) {
            self.0.remove(position);
        }
    }

    /// Returns whether the set contains `id`.
    pub fn contains(&self, id: NodeId) -> bool {
        self.0.binary_search(&id).is_ok()
    }

    /// Returns the IDs in ascending order.
    pub fn as_slice(&self) -> &[NodeId] {
        &self.0
    }

    /// Returns whether the set is empty.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

impl FromIterator<NodeId> for IdSet {
    fn from_iter<I: IntoIterator<Item = NodeId>>(ids: I) -> Self {
        let mut ids: Vec<NodeId> = ids.into_iter().collect();
        ids.sort_unstable();
        ids.dedup();
        Self(ids)
    }
}

impl fmt::Display for IdSet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("(")?;
        for (i, id) in self.0.iter().enumerate() {
            write!(f, "{}{id}", if i == 0 { "" } else { " " })?;
        }
        f.write_str(")")
    }
}

/// The voters and learners of a Raft group.
///
/// `Display` uses etcd's format.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Membership {
    /// The voters; in a joint configuration, those of the incoming half.
    pub incoming: IdSet,
    /// The voters of the outgoing half; empty if the configuration is not joint.
    pub outgoing: IdSet,
    /// The learners: members that receive the log but do not vote.
    pub learners: IdSet,
    /// The voters of the outgoing half that become learners when the joint configuration is left. No member is a voter
    /// and a learner at once.
    pub learners_next: IdSet,
    /// Whether the leader leaves the joint configuration automatically.
    pub auto_leave: bool,
}

impl Membership {
    /// Returns whether the configuration is joint, so that decisions need a majority of both halves.
    pub fn is_joint(&self) -> bool {
        !self.outgoing.is_empty()
    }

    /// Returns whether `id` is a voter in either half.
    pub fn is_voter(&self, id: NodeId) -> bool {
        self.incoming.contains(id) || self.outgoing.contains(id)
    }

    /// Returns the voters of both halves, in ascending order.
    pub fn voters(&self) -> IdSet {
        let halves = self.incoming.as_slice().iter().chain(self.outgoing.as_slice());
        halves.copied().collect()
    }

    /// Returns whether there is exactly one voter and the configuration is not joint.
    pub fn is_singleton(&self) -> bool {
        self.incoming.as_slice().len() == 1 && !self.is_joint()
    }

    /// Returns the result of a vote. `vote` returns whether a voter granted it, or `None` if it has not responded.
    pub fn vote_result(&self, vote: impl Fn(NodeId) -> Option<bool>) -> VoteResult {
        quorum::joint_vote(self.incoming.as_slice(), self.outgoing.as_slice(), vote)
    }

    /// Returns the highest index that a quorum has acknowledged. `acked` returns a voter's match index.
    pub fn committed(&self, acked: impl Fn(NodeId) -> u64) -> u64 {
        quorum::joint_committed(self.incoming.as_slice(), self.outgoing.as_slice(), acked)
    }

    /// Returns the commit index under group commit, and whether group commit could be used. See
    /// [`quorum::majority_group_committed`].
    pub fn group_committed(&self, acked: impl Fn(NodeId) -> Acked) -> (u64, bool) {
        quorum::joint_group_committed(self.incoming.as_slice(), self.outgoing.as_slice(), acked)
    }

    /// Returns the membership in the form that snapshots store.
    pub fn conf_state(&self) -> ConfState {
        ConfState {
            voters: self.incoming.0.clone(),
            learners: self.learners.0.clone(),
            voters_outgoing: self.outgoing.0.clone(),
            learners_next: self.learners_next.0.clone(),
            auto_leave: self.auto_leave,
        }
    }
}

impl fmt::Display for Membership {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "voters={}", self.incoming)?;
        if self.is_joint() {
            write!(f, "&&{}", self.outgoing)?;
        }
        if !self.learners.is_empty() {
            write!(f, " learners={}", self.learners)?;
        }
        if !self.learners_next.is_empty() {
            write!(f, " learners_next={}", self.learners_next)?;
        }
        if self.auto_leave {
            f.write_str(" autoleave")?;
        }
        Ok(())
    }
}

/// The reason why a membership change cannot be applied. The membership is unchanged.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, thiserror::Error)]
#[non_exhaustive]
pub enum MembershipError {
    /// The configuration is already joint, so the only valid change is to leave it.
    #[error("config is already joint")]
    AlreadyJoint,
    /// A configuration without voters cannot become joint.
    #[error("can't make a zero-voter config joint")]
    NoVoters,
    /// There is no joint configuration to leave.
    #[error("can't leave a non-joint config")]
    NotJoint,
    /// A simple change must wait until the joint configuration is left.
    #[error("can't apply simple config change in joint config")]
    SimpleInJoint,
    /// A simple change alters more than one voter, so the old and new majorities might not overlap.
    #[error("more than one voter changed without entering joint config")]
    TooManyChanged,
    /// The change would leave the group without voters.
    #[error("removed all voters")]
    RemovedAllVoters,
}

impl MembershipError {
    /// Returns the stable error code, which is the same in every binding.
    pub fn code(self) -> &'static str {
        match self {
            Self::AlreadyJoint => "already_joint",
            Self::NoVoters => "no_voters",
            Self::NotJoint => "not_joint",
            Self::SimpleInJoint => "simple_in_joint",
            Self::TooManyChanged => "too_many_changed",
            Self::RemovedAllVoters => "removed_all_voters",
        }
    }
}

/// A membership with the replication progress of each member. Each change returns a new value or an error.
///
/// A [`Node`](crate::raft::Node) manages its own. Use this type to preview the effect of a change.
///
/// ```
/// use quorate::raft::{ConfChangeKind, ConfChangeSingle, Members, MembershipError};
///
/// let add = |node_id| ConfChangeSingle { kind: ConfChangeKind::AddNode, node_id };
/// let one = Members::new(256, 0).simple(&[add(1)], 0)?;
/// assert_eq!(one.simple(&[add(2), add(3)], 0), Err(MembershipError::TooManyChanged));
/// let joint = one.enter_joint(false, &[add(2), add(3)], 0)?;
/// assert_eq!(joint.config().to_string(), "voters=(1 2 3)&&(1)");
/// assert_eq!(joint.leave_joint()?.config().to_string(), "voters=(1 2 3)");
/// # Ok::<(), MembershipError>(())
/// ```
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Members {
    pub(crate) config: Membership,
    /// Sorted by node ID.
    progress: Vec<(NodeId, Progress)>,
    window: Window,
}

impl Members {
    /// Creates an empty membership. The arguments are the per-member limits
    /// [`Config::max_inflight_msgs`](crate::raft::Config::max_inflight_msgs) and
    /// [`Config::max_inflight_bytes`](crate::raft::Config::max_inflight_bytes).
    pub fn new(max_inflight_msgs: usize, max_inflight_bytes: u64) -> Self {
        Self::with_window(Window {
            messages: max_inflight_msgs,
            bytes: max_inflight_bytes,
        })
    }

    /// Creates the membership that `state` describes, with initial progress for each member.
    ///
    /// # Errors
    /// [`MembershipError`] if there are members but no voters.
    pub fn of(state: &ConfState) -> Result<Self, MembershipError> {
        Self::restore(Self::new(256, 0).window, state, 0)
    }

    pub(crate) fn with_window(window: Window) -> Self {
        Self {
            config: Membership::default(),
            progress: Vec::new(),
            window,
        }
    }

    /// Rebuilds the membership from a snapshot or from stored state.
    pub(crate) fn restore(window: Window, state: &ConfState, last_index: u64) -> Result<Self, MembershipError> {
        let single = |kind| move |&node_id: &NodeId| ConfChangeSingle { kind, node_id };
        let mut members = Self::with_window(window);
        let incoming = state.voters.iter().map(single(ConfChangeKind::AddNode));
        let learners = state.learners.iter().map(single(ConfChangeKind::AddLearnerNode));
        let learners_next = state.learners_next.iter().map(single(ConfChangeKind::AddLearnerNode));
        let all: Vec<_> = incoming.chain(learners).chain(learners_next).collect();
        if state.voters_outgoing.is_empty() {
            // Apply them one by one, because a simple change alters at most one voter.
            for change in all {
                members = members.simple(&[change], last_index)?;
            }
            return Ok(members);
        }
        for change in state.voters_outgoing.iter().map(single(ConfChangeKind::AddNode)) {
            members = members.simple(&[change], last_index)?;
        }
        let removals = state.voters_outgoing.iter().map(single(ConfChangeKind::RemoveNode));
        let all: Vec<_> = removals.chain(all).collect();
        members.enter_joint(state.auto_leave, &all, last_index)
    }

    pub(crate) fn get(&self, id: NodeId) -> Option<&Progress> {
        let position = self.progress.binary_search_by_key(&id, |(id, _)| *id).ok()?;
        Some(&self.progress[position].1)
    }

    pub(crate) fn get_mut(&mut self, id: NodeId) -> Option<&mut Progress> {
        let position = self.progress.binary_search_by_key(&id, |(id, _)| *id).ok()?;
        Some(&mut self.progress[position].1)
    }

    /// Returns the voters and learners.
    pub fn config(&self) -> &Membership {
        &self.config
    }

    /// Returns each member's ID and replication progress, in ascending order of ID.
    pub fn iter(&self) -> impl Iterator<Item = (NodeId, &Progress)> {
        self.progress.iter().map(|(id, progress)| (*id, progress))
    }

    pub(crate) fn iter_mut(&mut self) -> impl Iterator<Item = (NodeId, &mut Progress)> {
        self.progress.iter_mut().map(|(id, progress)| (*id, progress))
    }

    /// Returns the ID at `position` in ascending order, or `None` past the end.
    pub(crate) fn id_at(&self, position: usize) -> Option<NodeId> {
        self.progress.get(position).map(|(id, _)| *id)
    }

    pub(crate) fn window(&self) -> Window {
        self.window
    }

    /// Checks the invariants: the progress list is sorted, and has an entry for every member.
    pub(crate) fn is_valid(&self) -> bool {
        let config = &self.config;
        let sets = [
            &config.incoming,
            &config.outgoing,
            &config.learners,
            &config.learners_next,
        ];
        let mut named = sets.iter().flat_map(|set| set.as_slice());
        self.progress.is_sorted_by(|(one, _), (next, _)| one < next)
            && self.progress.iter().all(|(_, progress)| progress.is_valid())
            && named.all(|id| self.get(*id).is_some())
    }

    pub(crate) fn matched(&self, id: NodeId) -> u64 {
        self.get(id).map_or(0, |progress| progress.matched)
    }

    /// Returns the membership after `change`, which may be a simple change, or enter or leave a joint configuration.
    ///
    /// # Errors
    /// [`MembershipError`].
    pub fn changed(&self, change: &ConfChangeV2, last_index: u64) -> Result<Self, MembershipError> {
        if change.is_leave_joint() {
            self.leave_joint()
        } else if let Some(auto_leave) = change.enters_joint() {
            self.enter_joint(auto_leave, &change.changes, last_index)
        } else {
            self.simple(&change.changes, last_index)
        }
    }

    /// Returns the membership after a simple change. It may add or remove at most one voter, so that the old and new
    /// majorities overlap (§4.1 of the dissertation; rule 28). New members are probed from `last_index` on.
    ///
    /// # Errors
    /// [`MembershipError`].
    pub fn simple(&self, changes: &[ConfChangeSingle], last_index: u64) -> Result<Self, MembershipError> {
        if self.config.is_joint() {
            return Err(MembershipError::SimpleInJoint);
        }
        let next = self.clone().apply(changes, last_index)?;
        let (old, new) = (&self.config.incoming, &next.config.incoming);
        let removed = old.0.iter().filter(|&&id| !new.contains(id)).count();
        let added = new.0.iter().filter(|&&id| !old.contains(id)).count();
        if removed + added > 1 {
            return Err(MembershipError::TooManyChanged);
        }
        Ok(next)
    }

    /// Returns the joint configuration for an arbitrary change, in which both majorities must agree (§4.3 of the
    /// dissertation). The leader leaves it automatically if `auto_leave` is set.
    ///
    /// # Errors
    /// [`MembershipError`].
    pub fn enter_joint(
        &self,
        auto_leave: bool,
        changes: &[ConfChangeSingle],
        last_index: u64,
    ) -> Result<Self, MembershipError> {
        if self.config.is_joint() {
            return Err(MembershipError::AlreadyJoint);
        }
        if self.config.incoming.is_empty() {
            return Err(MembershipError::NoVoters);
        }
        let mut next = self.clone();
        next.config.outgoing = next.config.incoming.clone();
        let mut next = next.apply(changes, last_index)?;
        next.config.auto_leave = auto_leave;
        Ok(next)
    }

    /// Returns the membership after leaving the joint configuration: only the incoming half remains.
    ///
    /// # Errors
    /// [`MembershipError::NotJoint`].
    pub fn leave_joint(&self) -> Result<Self, MembershipError> {
        if !self.config.is_joint() {
            return Err(MembershipError::NotJoint);
        }
        let mut next = self.clone();
        for id in core::mem::take(&mut next.config.learners_next).0 {
            next.config.learners.insert(id);
            if let Some(progress) = next.get_mut(id) {
                progress.is_learner = true;
            }
        }
        for id in core::mem::take(&mut next.config.outgoing).0 {
            if !next.config.incoming.contains(id) && !next.config.learners.contains(id) {
                next.forget(id);
            }
        }
        next.config.auto_leave = false;
        Ok(next)
    }

    /// Applies an arbitrary change without joint consensus, which is unsafe (see
    /// [`BrokenRule::SwitchDirectly`](crate::raft::broken_rules::BrokenRule)).
    pub(crate) fn switched(&self, change: &ConfChangeV2, last_index: u64) -> Result<Self, MembershipError> {
        self.clone().apply(&change.changes, last_index)
    }

    fn apply(mut self, changes: &[ConfChangeSingle], last_index: u64) -> Result<Self, MembershipError> {
        for change in changes {
            let id = change.node_id;
            // The application declines a change by setting its node ID to 0.
            if id == 0 {
                continue;
            }
            match change.kind {
                ConfChangeKind::AddNode => self.make_voter(id, last_index),
                ConfChangeKind::AddLearnerNode => self.make_learner(id, last_index),
                ConfChangeKind::RemoveNode => self.remove(id),
                ConfChangeKind::UpdateNode => {}
            }
        }
        if self.config.incoming.is_empty() {
            return Err(MembershipError::RemovedAllVoters);
        }
        Ok(self)
    }

    fn make_voter(&mut self, id: NodeId, last_index: u64) {
        match self.get_mut(id) {
            None => self.add(id, last_index, false),
            Some(progress) => progress.is_learner = false,
        }
        self.config.learners.remove(id);
        self.config.learners_next.remove(id);
        self.config.incoming.insert(id);
    }

    fn make_learner(&mut self, id: NodeId, last_index: u64) {
        match self.get(id) {
            None => {
                self.add(id, last_index, true);
                self.config.learners.insert(id);
            }
            Some(progress) if progress.is_learner => {}
            Some(_) => {
                self.config.incoming.remove(id);
                // A voter of the outgoing half stays one until that half is left.
                if self.config.outgoing.contains(id) {
                    self.config.learners_next.insert(id);
                } else {
                    self.config.learners.insert(id);
                    if let Some(progress) = self.get_mut(id) {
                        progress.is_learner = true;
                    }
                }
            }
        }
    }

    fn remove(&mut self, id: NodeId) {
        self.config.incoming.remove(id);
        self.config.learners.remove(id);
        self.config.learners_next.remove(id);
        if !self.config.outgoing.contains(id) {
            self.forget(id);
        }
    }

    /// Rule 26: a new member counts as active, so that a quorum check does not fail before it could respond.
    fn add(&mut self, id: NodeId, last_index: u64, is_learner: bool) {
        let mut progress = Progress::new(0, last_index.max(1), self.window, is_learner);
        progress.recent_active = true;
        if let Err(position) = self.progress.binary_search_by_key(&id, |(id, _)| *id) {
            self.progress.insert(position, (id, progress));
        }
    }

    fn forget(&mut self, id: NodeId) {
        self.progress.retain(|(other, _)| *other != id);
    }
}

impl Saved for IdSet {
    fn save(&self, to: &mut impl Sink) {
        self.0.save(to);
    }

    fn load(from: &mut Source<'_>) -> Result<Self, crate::raft::error::Error> {
        let ids: Vec<NodeId> = Saved::load(from)?;
        match ids.is_sorted_by(|one, next| one < next) {
            true => Ok(Self(ids)),
            false => from.error("sorted node ids"),
        }
    }
}

saved!(struct Membership { incoming, outgoing, learners, learners_next, auto_leave });
saved!(struct Members { config, progress, window });
