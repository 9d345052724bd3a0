//! The methods that `Node` and `ReadyNode` have in common.

use quorate::raft;

/// Adds the common methods to `$class`, which wraps the core's type of the same name.
///
/// The calling module must import the types that they use.
macro_rules! node_methods {
    ($class:ident) => {
        #[pymethods]
        impl $class {
            /// Advances the node's logical clock by one tick.
            fn tick(&self, py: Python<'_>) -> PyResult<()> {
                self.0.lock(py)?.tick().map_err(error::raft)
            }

            /// Processes a message from another member. A `ReadyNode` also takes the responses of its storage threads.
            ///
            /// Only `Corrupt` is fatal: stop the node. These exceptions reject just the message, so continue after
            /// them:
            ///
            /// - `UnknownPeer`: a response from a removed member. This is normal and harmless.
            /// - `ProposalDropped`, `ReadDropped`: a forwarded proposal or read was dropped. This happens during leader
            ///   changes, and the originator retries.
            /// - `LocalMessage`, `InvalidMessage`, `MembershipError`: no correct member sends such a message, so log
            ///   it.
            fn step(&self, py: Python<'_>, message: &Bound<'_, Message>) -> PyResult<()> {
                let message = message.get().0.clone();
                self.0.lock(py)?.step(message).map_err(error::raft)
            }

            /// Applies a committed membership change, and returns the new membership.
            ///
            /// Call this for each membership change among the entries to apply. Raises `MembershipError` if it is
            /// invalid.
            ///
            /// To decline a change, leave out this call or pass a change of node 0, on every member. The empty change
            /// with which the leader itself leaves a joint configuration cannot be declined: reporting it as applied
            /// without this call raises `ConfChangeSkipped`.
            fn apply_conf_change(&self, py: Python<'_>, change: ConfChange) -> PyResult<ConfState> {
                let state = self.0.lock(py)?.apply_conf_change(&change.0);
                state.map(ConfState).map_err(error::raft)
            }

            /// Starts a leadership transfer to the node `to`. A follower forwards the request to the leader.
            fn transfer_leader(&self, py: Python<'_>, to: u64) -> PyResult<()> {
                self.0.lock(py)?.transfer_leader(to).map_err(error::raft)
            }

            /// Starts an election now. With lease-based reads, it is delayed until the leader's lease has expired.
            fn campaign(&self, py: Python<'_>) -> PyResult<()> {
                self.0.lock(py)?.campaign().map_err(error::raft)
            }

            /// Makes a follower forget its leader, so that it may vote for another candidate immediately.
            ///
            /// Has no effect with lease-based reads.
            fn forget_leader(&self, py: Python<'_>) -> PyResult<()> {
                self.0.lock(py)?.forget_leader().map_err(error::raft)
            }

            /// Call this when the last message to `peer` could not be delivered.
            fn report_unreachable(&self, py: Python<'_>, peer: u64) -> PyResult<()> {
                self.0.lock(py)?.report_unreachable(peer).map_err(error::raft)
            }

            /// Call this when sending a snapshot to `peer` has succeeded (`ok` is true) or failed.
            ///
            /// Without this report, the leader resends the snapshot after ten times `Config.election_tick`.
            #[pyo3(signature = (peer, *, ok))]
            fn report_snapshot(&self, py: Python<'_>, peer: u64, ok: bool) -> PyResult<()> {
                self.0.lock(py)?.report_snapshot(peer, ok).map_err(error::raft)
            }

            /// Call this when the application has taken a snapshot. The node sends it to members that are too far
            /// behind.
            ///
            /// Its index must be applied, and its term and membership must be those at that index (see `Node.term_at`).
            /// Raises `UselessSnapshot` if they are not, or if the snapshot is outdated.
            fn snapshot_taken(&self, py: Python<'_>, snapshot: Snapshot) -> PyResult<()> {
                self.0.lock(py)?.snapshot_taken(snapshot.0).map_err(error::raft)
            }

            /// Drops the entries up to and including `index` from the in-memory log.
            ///
            /// Raises `NotCompactable` unless they are applied and durable.
            fn compact(&self, py: Python<'_>, index: u64) -> PyResult<()> {
                self.0.lock(py)?.compact(index).map_err(error::raft)
            }

            /// Overrides the randomized election timeout, in ticks, until the node next draws one.
            ///
            /// For tests and teaching, to control which node starts an election first.
            fn set_election_timeout(&self, py: Python<'_>, ticks: u64) -> PyResult<()> {
                self.0.lock(py)?.set_election_timeout(ticks);
                Ok(())
            }

            /// Returns a copy of the node's status, for monitoring and tests.
            fn status(&self, py: Python<'_>) -> PyResult<Status> {
                Ok(Status(self.0.lock(py)?.status()))
            }

            fn __repr__(&self, py: Python<'_>) -> PyResult<String> {
                Ok(super::shared::repr(
                    stringify!($class),
                    &self.0.lock(py)?.status(),
                ))
            }
        }

        crate::state::lifecycle! {
            /// The state includes pending outputs and writes. Use it to move, inspect or branch a running node. After a
            /// crash, restart from `Stored` instead: only that is sure to hold the votes and acknowledgements that were
            /// sent.
            $class,
            write: raft::$class::state,
            read: |state: &super::wire::Bytes<'_>| raft::$class::from_state(state.0.as_slice()).map_err(error::raft),
            raises: StateError,
        }
    };
}
pub(super) use node_methods;

/// Returns the `repr` of a node of either class.
pub(super) fn repr(class: &str, status: &raft::Status) -> String {
    format!(
        "<{class} id={} role={} term={} lead={} commit={} last={}>",
        status.id,
        super::snake_case(&format!("{:?}", status.role)),
        status.hard_state.term,
        status.lead,
        status.hard_state.commit,
        status.last.index
    )
}
