//! Safety rules that tests violate on purpose, to show why each is needed.
//!
//! Violating one requires the feature `broken-rules`. Without it, every check is resolved at compile time.

use super::error::Error;
use super::node::saved::{Saved, Sink, Source};

/// A string that is embedded in every build with the feature `broken-rules`. No package may contain it.
#[cfg(feature = "broken-rules")]
pub const BROKEN_RULES_MARKER: &str = "quorate was built so that rules of Raft can be broken";

#[cfg(feature = "broken-rules")]
static MARKER: [u8; BROKEN_RULES_MARKER.len()] = {
    let mut bytes = [0; BROKEN_RULES_MARKER.len()];
    bytes.copy_from_slice(BROKEN_RULES_MARKER.as_bytes());
    bytes
};

/// A deliberate violation of a Raft rule. Requires the feature `broken-rules`, which is for tests and teaching.
#[cfg_attr(
    not(feature = "broken-rules"),
    allow(dead_code, unreachable_pub, reason = "only exported with the feature")
)]
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum BrokenRule {
    /// A leader commits entries of earlier terms by counting replicas (against §5.4.2 of the paper).
    CommitOldTerm = 1,
    /// A voter does not check that the candidate's log is up to date (against §5.4.1).
    VoteWithoutLogCheck = 2,
    /// Half of the voters are enough to commit.
    CommitOnHalf = 4,
    /// A change of several members takes effect at once, without a joint configuration (against §6).
    SwitchDirectly = 8,
    /// A leader serves a read without confirming its leadership (against §6.4 of the dissertation).
    ReadWithoutAsking = 16,
    /// A follower appends entries without checking that the previous entry matches (against §5.3).
    AppendUnmatched = 32,
    /// A new leader drops the uncommitted entries from its own log (against §5.3: append-only).
    LeaderRewrites = 64,
    /// A follower accepts a commit index that is lower than its own.
    CommitGoesBack = 128,
    /// A candidate wins by the votes of others while its own is not durable (against rule 35).
    LeadBeforeDurable = 1 << 8,
    /// A candidate asks for votes with a log that is not durable (against rule 35).
    CampaignBeforeDurable = 1 << 9,
    /// Entries that a snapshot overtook count against `max_committed_size` forever (against rule 36).
    KeepOvertakenSize = 1 << 10,
    /// A membership change that a snapshot overtook is applied on top of it (against rule 36).
    ApplyOvertakenChange = 1 << 11,
    /// A snapshot need not be synced (against rule 23).
    SnapshotWithoutSync = 1 << 12,
    /// A node refuses to start if its state machine is ahead of its stored commit index (against rule 23).
    RefuseAppliedBeyondCommit = 1 << 13,
    /// A node trusts its stored commit index although its log has several later membership changes (against rule 37).
    ForgetCommittedChanges = 1 << 14,
    /// A read is reported as ready before its index is applied (against rule 38).
    ReadBeforeApplied = 1 << 15,
    /// A leader waits forever for the report on a snapshot (against rule 18).
    NeverResendSnapshot = 1 << 16,
    /// A removed member refuses a vote without reporting that its removal is committed (against rule 39).
    HideRemoval = 1 << 17,
}

/// The set of violated rules. Empty unless a test has broken one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Rules {
    #[cfg(feature = "broken-rules")]
    broken: u32,
}

impl Rules {
    #[cfg(feature = "broken-rules")]
    pub(super) fn set(&mut self, rule: BrokenRule, broken: bool) {
        // Keeps the linker from discarding the marker.
        core::hint::black_box(&MARKER);
        if broken {
            self.broken |= rule as u32;
        } else {
            self.broken &= !(rule as u32);
        }
    }

    #[cfg(feature = "broken-rules")]
    pub(super) fn broken(self, rule: BrokenRule) -> bool {
        self.broken & rule as u32 != 0
    }

    #[cfg(not(feature = "broken-rules"))]
    #[inline(always)]
    pub(super) fn broken(self, _: BrokenRule) -> bool {
        false
    }
}

impl Saved for Rules {
    fn save(&self, to: &mut impl Sink) {
        #[cfg(feature = "broken-rules")]
        to.number(u64::from(self.broken));
        #[cfg(not(feature = "broken-rules"))]
        to.number(0);
    }

    fn load(from: &mut Source<'_>) -> Result<Self, Error> {
        match u32::try_from(from.number()?) {
            Ok(0) => Ok(Self::default()),
            #[cfg(feature = "broken-rules")]
            Ok(broken) => Ok(Self { broken }),
            _ => from.error("no broken rules"),
        }
    }
}
