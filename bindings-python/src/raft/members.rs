//! `quorate.raft.Members`: a membership, with its changes and quorums.

use std::hash::{DefaultHasher, Hash, Hasher};

use pyo3::inspect::PyStaticExpr;
use pyo3::prelude::*;
use pyo3::types::PyMapping;
use pyo3::{type_hint_identifier, type_hint_subscript};
use quorate::raft::{self, quorum};

use super::classes::{Classes, convert_to_python, word};
use super::message::{ConfChange, ConfState};
use crate::error;

fn vote_result(number: usize) -> Option<quorum::VoteResult> {
    use quorum::VoteResult::{Lost, Pending, Won};

    [Pending, Lost, Won].get(number).copied()
}

word!(
    VoteResult(quorum::VoteResult),
    vote_results,
    "VoteResult",
    |value| value as usize,
    vote_result
);

/// The immutable membership of a Raft group, with its quorum calculations.
///
/// A `Node` manages its own. Use this class to preview the effect of a change, or the result of a vote.
///
/// - `conf_state`: the voters and learners. Empty by default.
///
/// Raises `MembershipError` if there are members but no voters.
///
/// >>> from quorate.raft import ConfChange, ConfState, Members
/// >>> members = Members(ConfState([1, 2, 3]))
/// >>> members.committed({1: 7, 2: 5, 3: 4})
/// 5
/// >>> members.vote_result({1: True, 2: False})
/// <VoteResult.PENDING: 'pending'>
/// >>> joint = members.changed(ConfChange().add_node(4).remove_node(1))
/// >>> print(joint)
/// voters=(2 3 4)&&(1 2 3) autoleave
/// >>> joint.committed({2: 7, 3: 5, 4: 9})                # both halves must have it
/// 5
/// >>> print(joint.changed(ConfChange.leave_joint()))
/// voters=(2 3 4)
#[pyclass(frozen, eq, module = "quorate.raft")]
pub(crate) struct Members(raft::Members);

impl PartialEq for Members {
    /// Ignores replication progress, which this class does not expose.
    fn eq(&self, other: &Self) -> bool {
        self.0.config() == other.0.config()
    }
}

#[pymethods]
impl Members {
    #[new]
    #[pyo3(signature = (conf_state=ConfState(raft::ConfState::default())))]
    fn new(conf_state: ConfState) -> PyResult<Self> {
        let members = raft::Members::of(&conf_state.0);
        members
            .map(Self)
            .map_err(|error| error::raft(raft::Error::Membership(error)))
    }

    /// The voters and learners, in the form that snapshots store.
    #[getter]
    fn conf_state(&self) -> ConfState {
        ConfState(self.0.config().conf_state())
    }

    /// The IDs of the voters in ascending order. In a joint configuration, those of both halves.
    #[getter]
    fn voters(&self) -> Vec<u64> {
        self.0.config().voters().as_slice().to_vec()
    }

    /// Whether the configuration is joint, so that decisions need a majority of both the old and the new voters.
    #[getter]
    fn is_joint(&self) -> bool {
        self.0.config().is_joint()
    }

    /// Returns whether the node `id` is a voter, in either half of a joint configuration.
    fn is_voter(&self, id: u64) -> bool {
        self.0.config().is_voter(id)
    }

    /// Returns the highest log index that a quorum has acknowledged.
    ///
    /// `matched` maps voter IDs to their match indexes; a missing voter counts as 0. Without voters, the result is
    /// ``2**64 - 1``.
    fn committed(&self, matched: ById<u64>) -> u64 {
        self.0.config().committed(|id| matched.get(id).unwrap_or(0))
    }

    /// Returns the commit index under group commit (`Config.group_commit`), and whether two commit groups were found.
    ///
    /// Like `committed`, but an index counts only once voters of two groups have it. `groups` maps voter IDs to groups;
    /// a voter that is missing or in group 0 belongs to none.
    fn group_committed(&self, matched: ById<u64>, groups: ById<u64>) -> (u64, bool) {
        self.0.config().group_committed(|id| quorum::Acked {
            index: matched.get(id).unwrap_or(0),
            group: groups.get(id).unwrap_or(0),
        })
    }

    /// Returns whether a vote is won, lost or pending.
    ///
    /// `votes` maps voter IDs to whether they granted it; a missing voter has not responded yet.
    fn vote_result(&self, votes: ById<bool>) -> VoteResult {
        VoteResult(self.0.config().vote_result(|id| votes.get(id)))
    }

    /// Returns the membership after `change`, which may be a joint configuration. Raises `MembershipError` if it is
    /// invalid.
    fn changed(&self, change: ConfChange) -> PyResult<Self> {
        let changed = self.0.changed(&change.0, 0);
        changed
            .map(Self)
            .map_err(|error| error::raft(raft::Error::Membership(error)))
    }

    fn __hash__(&self) -> u64 {
        let mut hasher = DefaultHasher::new();
        self.0.config().conf_state().hash(&mut hasher);
        hasher.finish()
    }

    /// Returns the membership in etcd's format.
    fn __str__(&self) -> String {
        self.0.config().to_string()
    }

    fn __repr__(&self, py: Python<'_>) -> PyResult<String> {
        Ok(format!("Members({})", self.conf_state().into_pyobject(py)?.repr()?))
    }

    fn __getnewargs__(&self) -> (ConfState,) {
        (self.conf_state(),)
    }
}

/// `Mapping[int, T]`
pub(crate) struct ById<T>(pub(super) Vec<(u64, T)>);

impl<T: Copy> ById<T> {
    fn get(&self, id: u64) -> Option<T> {
        let found = self.0.iter().find(|(known, _)| *known == id);
        found.map(|(_, value)| *value)
    }
}

impl<'py, T> FromPyObject<'_, 'py> for ById<T>
where
    T: for<'a> FromPyObject<'a, 'py, Error = PyErr>,
{
    type Error = PyErr;

    const INPUT_TYPE: PyStaticExpr = type_hint_subscript!(
        type_hint_identifier!("collections.abc", "Mapping"),
        type_hint_identifier!("builtins", "int"),
        T::INPUT_TYPE
    );

    fn extract(object: Borrowed<'_, 'py, PyAny>) -> PyResult<Self> {
        let mut by_id = Vec::new();
        for item in object.cast::<PyMapping>()?.items()?.iter() {
            by_id.push(item.extract()?);
        }
        Ok(Self(by_id))
    }
}
