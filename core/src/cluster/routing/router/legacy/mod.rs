//! The router of the simulator's old rules. No driver calls this.

use super::Router;

impl Router {
    /// Follows every redirect at once, for the simulator's old rules.
    #[doc(hidden)]
    pub fn use_legacy_rules(&mut self) {
        *self.never_delays_redirects = true;
    }
}
