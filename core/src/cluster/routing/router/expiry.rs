//! Request expiry and cancellation.

use alloc::vec::Vec;

use super::request::{Part, Request};
use super::{NO_REQUEST, RouteError, Router, RouterOutput};
use crate::added::Added;

impl Router {
    /// Completes the requests whose deadline has been reached.
    pub(super) fn expire(&mut self, now: u64) {
        for id in self.requests.expired(now) {
            if self.unconfirmed.remove(&id) {
                self.finish_if_complete(id);
            }
            let Some(request) = self.requests.get(id) else { continue };
            let (readonly, parts) = (request.readonly, request.parts.len());
            let mut done = request.parts.iter().any(Part::is_complete);
            let in_flight: Vec<u64> = request.parts.iter().filter_map(Part::in_flight).collect();
            for send in in_flight {
                done |= self.abandon(send);
            }
            if readonly || !done {
                self.finish(id, Err(RouteError::TimedOut));
            } else if parts == 1 {
                self.finish(id, Err(RouteError::Unknown));
            } else {
                for part in 0..parts {
                    let is_open = |request: &Request| request.parts.get(part).is_some_and(|part| !part.is_complete());
                    if self.requests.get(id).is_some_and(is_open) {
                        self.complete_part(id, part, None);
                    }
                }
            }
        }
    }

    /// Detaches a send from its request. Returns whether it may have been written.
    pub(super) fn abandon(&mut self, send: u64) -> bool {
        let is_this_send = |output: &RouterOutput| matches!(output, RouterOutput::Send { id, .. } if *id == send);
        if let Some(index) = self.outputs.iter().position(is_this_send) {
            self.outputs.remove(index);
            self.flights.remove(&send);
            return false;
        }
        if let Some(flight) = self.flights.get_mut(&send).filter(|flight| !flight.abandoned.0) {
            // Keep tracking the send: its replies are still due, and the node may hang.
            flight.request = NO_REQUEST;
            // Close a blocking command's connection. Otherwise the server would consume data for it, which would be
            // lost.
            if flight.waits.is_dedicated() {
                flight.abandoned = Added(true);
                self.outputs.push_back(RouterOutput::Close { id: send });
            }
        }
        true
    }
}
