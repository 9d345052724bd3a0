//! Decides whether a command keeps its meaning if it is sent again after a rejection.

use crate::cluster::Redirect;
use crate::command::Binding;

/// A rejection that took longer has ended a command that was blocked, in milliseconds.
const PROMPT_REPLY_MS: u64 = 1_000;

impl Redirect {
    /// Returns whether a command may be sent again after this rejection, which took `waited_ms`.
    pub(crate) fn allows_resend(&self, binding: Binding, waited_ms: u64) -> bool {
        match binding {
            Binding::Connection => false,
            Binding::Moment => match self {
                Self::Unblocked => false,
                // These also end a blocked command.
                Self::Moved { .. } | Self::Ask { .. } | Self::ClusterDown | Self::Redirect { .. } => {
                    waited_ms < PROMPT_REPLY_MS
                }
                _ => true,
            },
            Binding::None | Binding::Node | Binding::Cursor => true,
        }
    }
}
