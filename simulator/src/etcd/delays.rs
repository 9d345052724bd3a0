//! Delays inside a member: requests that it executes late, and watch responses that it has not sent yet.
//!
//! etcd does not process requests in arrival order. A request can wait for a leader, a disk or its turn while later
//! ones pass. If its client times out and retries meanwhile, it is executed twice, the original last. Watch responses
//! queue in the loop that sends them.

use alloc::vec::Vec;

use quorate::revision::{Request, WatchResponse};

use crate::base::config::Config;
use crate::base::network::Address;
use crate::base::random::Random;
use crate::base::time::{SECOND, Time};

/// The longest delay of a request.
const MAX_DELAY: Time = 3 * SECOND;

/// A request, with the client and stream that await its reply.
#[derive(Clone, Debug)]
pub(super) struct Call {
    pub(super) client: Address,
    pub(super) stream: u64,
    pub(super) request: Request,
    /// The time at which the request fails if there is still no leader.
    pub(super) until: Time,
}

#[derive(Clone, Debug)]
pub(super) struct Delays {
    random: Random,
    /// The delayed requests with their earliest execution times, in arrival order.
    calls: Vec<(Time, Call)>,
    /// The delayed watch responses with their streams, in order.
    responses: Vec<(u64, WatchResponse)>,
}

impl Delays {
    pub(super) fn new(node: u64, config: &Config) -> Self {
        Self {
            random: Random::new(config.seed, 2_000 + node),
            calls: Vec::new(),
            responses: Vec::new(),
        }
    }

    /// Draws the delay of a new request. `share` in a million are delayed.
    pub(super) fn delay(&mut self, share: u64) -> Time {
        match self.random.chance(share) {
            true => 1 + self.random.below(MAX_DELAY),
            false => 0,
        }
    }

    pub(super) fn keep(&mut self, call: Call, from: Time) {
        self.calls.push((from, call));
    }

    /// Removes and returns the requests that are due.
    pub(super) fn take_due_calls(&mut self, now: Time) -> Vec<Call> {
        let (due, calls) = core::mem::take(&mut self.calls)
            .into_iter()
            .partition(|(from, _)| *from <= now);
        self.calls = calls;
        let due: Vec<(Time, Call)> = due;
        due.into_iter().map(|(_, call)| call).collect()
    }

    /// Returns the response if it is to be sent now. `share` in a million are delayed, and so are all later ones on
    /// their stream.
    pub(super) fn pass(&mut self, share: u64, stream: u64, response: WatchResponse) -> Option<WatchResponse> {
        let waits = self.responses.iter().any(|(other, _)| *other == stream);
        if waits || !response.events.is_empty() && self.random.chance(share) {
            self.responses.push((stream, response));
            return None;
        }
        Some(response)
    }

    /// Removes and returns the delayed watch responses.
    pub(super) fn take_responses(&mut self) -> Vec<(u64, WatchResponse)> {
        core::mem::take(&mut self.responses)
    }

    /// Drops all delayed requests and responses.
    pub(super) fn crash(&mut self) {
        self.calls.clear();
        self.responses.clear();
    }
}
