//! Follows redirects, and waits when they lead in a circle.

use super::{RouteError, Router};
use crate::cluster::address::Address;

/// The longest chain of redirects between nodes that agree: from a stale map's node to the owner, on to the target of
/// a move, and back if that move was undone.
const LONGEST_CHAIN: u32 = 3;

impl Router {
    /// Resends a part to the node that a redirect names.
    ///
    /// At the end of a slot's move, two nodes may name each other until both have been told (redis#7116). That would
    /// use up the limit within milliseconds, so each further `MOVED` is followed after a backoff.
    pub(super) fn redirect(&mut self, request: u64, part: usize, address: Address, asking: bool, now: u64) {
        let limit = self.config.max_redirects;
        let Some(state) = self.requests.part_mut(request, part) else {
            return;
        };
        state.redirects += 1;
        let is_circling = state.redirects > LONGEST_CHAIN && !asking;
        if state.redirects > limit {
            self.finish(request, Err(RouteError::TooManyRedirects(limit)));
        } else if is_circling && state.retries < self.config.max_retries {
            self.retry_later(request, part, None, now);
        } else {
            self.send(request, part, address, asking, now);
        }
    }
}
