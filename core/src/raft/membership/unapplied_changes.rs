//! Detects a driver that does not apply membership changes.

use crate::raft::error::Error;
use crate::raft::node::saved::{Saved, Sink, Source};
use crate::raft::node::state::Raft;
use crate::raft::trace::Trace;

/// The driver's use of membership changes since the node started.
///
/// A driver may decline a change by not applying it, so a skipped change is traced only for one that proposes changes
/// and has never applied any.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) enum ConfChangeUse {
    None,
    Proposed,
    /// Also the state of a restored node, whose driver may have applied a change before it was saved.
    #[default]
    Applied,
}

impl ConfChangeUse {
    pub(crate) fn proposed(&mut self) {
        if matches!(self, Self::None) {
            *self = Self::Proposed;
        }
    }

    /// Emits a trace event if the driver's report that it has applied the log up to `index` skips a change.
    #[inline]
    pub(crate) fn trace_skipped(self, raft: &mut Raft, index: u64) {
        if matches!(self, Self::Proposed) && raft.tracer.on {
            for (index, _) in raft.log.conf_changes(raft.log.applied, index) {
                raft.tracer.emit(|| Trace::ConfChangeSkipped { index });
            }
        }
    }
}

impl Raft {
    /// Fails if the driver's report that it has applied the log up to `index` skips the change that leaves a joint
    /// configuration. The leader would propose that change again without end (rule 25).
    #[inline]
    pub(crate) fn check_joint_left(&self, index: u64) -> Result<(), Error> {
        if !self.members.config.auto_leave {
            return Ok(());
        }
        // The driver may have applied more than it reports, and so have entered the next joint configuration.
        match self.log.conf_changes(self.log.applied, self.log.applying).last() {
            Some((at, change)) if at <= index && change.is_leave_joint() => Err(Error::ConfChangeSkipped(at)),
            _ => Ok(()),
        }
    }
}

/// It describes the driver and not the node, so it is neither compared nor saved.
impl PartialEq for ConfChangeUse {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for ConfChangeUse {}

impl Saved for ConfChangeUse {
    fn save(&self, _: &mut impl Sink) {}

    fn load(_: &mut Source<'_>) -> Result<Self, Error> {
        Ok(Self::default())
    }
}
