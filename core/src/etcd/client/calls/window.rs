//! Limits the requests in flight to a member.
//!
//! A small limit makes a burst to a distant member take too long. With a large one, an overloaded member answers every
//! write too late, and all have an unknown outcome. So the limit grows only while responses are prompt.

/// The limit at the start of a burst, and under overload.
const MIN_SIZE: u32 = 64;
/// The limit without gRPC, where each request takes a connection.
const MAX_CONNECTIONS: u32 = 128;

#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Window {
    /// The requests that may be in flight beyond [`MIN_SIZE`].
    growth: u32,
    /// The time in milliseconds that the latest response took.
    response_ms: u64,
}

impl Window {
    /// Records a response that has taken `elapsed_ms`. `has_backlog` is whether further requests wait.
    pub(super) fn record_response(&mut self, elapsed_ms: u64, timeout_ms: u64, has_backlog: bool) {
        self.response_ms = elapsed_ms;
        // One more for each response doubles the window in each round trip.
        self.growth = match has_backlog && elapsed_ms <= timeout_ms / 10 {
            true => self.growth.saturating_add(1),
            false => self.growth.saturating_sub(1),
        };
    }

    /// Returns the number of requests that may be in flight.
    pub(super) fn size(&mut self, max_in_flight: u32, is_grpc: bool) -> u32 {
        let most = if is_grpc {
            max_in_flight
        } else {
            max_in_flight.min(MAX_CONNECTIONS)
        };
        self.growth = self.growth.min(most.saturating_sub(MIN_SIZE));
        most.min(MIN_SIZE + self.growth)
    }

    /// Returns the part of its timeout that a write must have left to be sent. With less, its outcome would be unknown.
    pub(super) fn least_time_left_ms(self, timeout_ms: u64) -> u64 {
        let expected_ms = self.response_ms.saturating_mul(2).saturating_add(timeout_ms / 20);
        expected_ms.min(timeout_ms / 2)
    }
}
