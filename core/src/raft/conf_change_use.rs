//! Detects a driver that proposes membership changes and forgets to apply them.

use super::error::Error;
use super::log::Log;
use super::saved::{Saved, Sink, Source};

/// The driver's use of membership changes since the node started.
///
/// A driver may decline a change by not applying it, so a skipped change is an error only for one that proposes changes
/// and has never applied any.
#[derive(Clone, Copy, Debug, Default)]
pub(super) enum ConfChangeUse {
    #[default]
    None,
    Proposed,
    Applied,
}

impl ConfChangeUse {
    pub(super) fn proposed(&mut self) {
        if matches!(self, Self::None) {
            *self = Self::Proposed;
        }
    }

    /// Checks the driver's report that it has applied the log up to `index`.
    #[inline]
    pub(super) fn check_applied(self, log: &Log, index: u64) -> Result<(), Error> {
        if matches!(self, Self::Proposed)
            && index > log.applied
            && let Some((skipped, _)) = log.conf_changes(log.applied, index).next()
        {
            return Err(Error::ConfChangeSkipped(skipped));
        }
        Ok(())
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
        Ok(Self::None)
    }
}
