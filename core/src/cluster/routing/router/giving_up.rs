//! Request expiry and cancellation.

use alloc::vec::Vec;

use super::request::{Part, Request};
use super::{NOBODY, RouteError, Router, RouterOutput};
use crate::added::Added;

impl Router {
    /// Completes the requests whose deadline has been reached.
    pub(super) fn expire(&mut self, now: u64) {
        for id in self.requests.late(now) {
            let Some(request) = self.requests.get(id) else { continue };
            let (readonly, parts) = (request.readonly, request.parts.len());
            let mut done = request.parts.iter().any(Part::is_over);
            let under_way: Vec<u64> = request.parts.iter().filter_map(Part::under_way).collect();
            for send in under_way {
                done |= self.abandon(send);
            }
            if readonly || !done {
                self.finish(id, Err(RouteError::TimedOut));
            } else if parts == 1 {
                self.finish(id, Err(RouteError::Unknown));
            } else {
                for part in 0..parts {
                    let is_open = |request: &Request| request.parts.get(part).is_some_and(|part| !part.is_over());
                    if self.requests.get(id).is_some_and(is_open) {
                        self.over(id, part, None);
                    }
                }
            }
        }
    }

    /// Detaches a send from its request. Returns whether it may have been written.
    pub(super) fn abandon(&mut self, send: u64) -> bool {
        let is_it = |output: &RouterOutput| matches!(output, RouterOutput::Send { id, .. } if *id == send);
        if let Some(place) = self.outputs.iter().position(is_it) {
            self.outputs.remove(place);
            self.flights.remove(&send);
            return false;
        }
        if let Some(flight) = self.flights.get_mut(&send).filter(|flight| !flight.given_up.0) {
            // Keep tracking the send: its replies are still due, and the node may hang.
            flight.request = NOBODY;
            // Close a blocking command's connection. Otherwise the server would consume data for it, which would be
            // lost.
            if flight.waits.is_alone() {
                flight.given_up = Added(true);
                self.outputs.push_back(RouterOutput::Close { id: send });
            }
        }
        true
    }
}
