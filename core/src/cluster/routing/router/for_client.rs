//! The router methods that [`Client`](crate::client::Client) needs to send commands directly, and to keep
//! pipelines in order and scans on one node.

use alloc::vec::Vec;

use super::request::Part;
use super::{NO_REQUEST, RouteError, Router};
use crate::cluster::routing::plan::{PlanError, plan};
use crate::cluster::{Address, ReadPolicy, ReadRouter, key_slot};
use crate::command::{CommandInfo, LearnedCommands, keys_of, known_keys};

/// A command that is sent once takes a request ID and then a send ID.
pub(crate) const IDS_PER_COMMAND: u64 = 2;

impl Router {
    /// Returns the primary to which a submission would at once send this whole command, if that needs no state of the
    /// router. The command must not block. It may then be sent with an ID from [`reserve_send`](Self::reserve_send).
    pub(crate) fn direct_node<A: AsRef<[u8]>>(&self, argv: &[A], needs_primary: bool) -> Option<&Address> {
        if *self.answer_timeout_ms > 0 || !self.outputs.is_empty() {
            return None;
        }
        let info = CommandInfo::find(argv)?;
        if info.is_readonly() && !needs_primary && self.config.reads != ReadPolicy::Primary {
            return None;
        }
        let keys = known_keys(info, argv).ok()?;
        let mut slots = keys.iter().map(|key| key_slot(argv[key.index as usize].as_ref()));
        let slot = slots.next().filter(|first| slots.all(|slot| slot == *first))?;
        let primary = self.map.node(self.map.shard_for_slot(slot)?.primary?)?;
        primary.address.as_ref().filter(|node| !self.is_avoided(node))
    }

    /// Reserves the IDs of a command that goes to its [`direct_node`](Self::direct_node), and returns the send ID.
    pub(crate) fn reserve_send(&mut self) -> u64 {
        self.next += IDS_PER_COMMAND;
        self.next - 1
    }

    /// Takes over a command that was sent at `sent_at` with a reserved ID, and returns its request ID. Call this before
    /// any input that could change where the command goes.
    pub(crate) fn register(&mut self, send: u64, argv: &[&[u8]], needs_primary: bool, sent_at: u64) -> u64 {
        let request = send - 1;
        let next = core::mem::replace(&mut self.next, request);
        let outputs = self.outputs.len();
        // `direct_node` has ruled out every error.
        _ = match needs_primary {
            true => self.submit_to_primary(argv, sent_at),
            false => self.submit(argv, sent_at),
        };
        self.outputs.truncate(outputs);
        self.next = next;
        request
    }

    pub(crate) fn knows_cursor(&self, cursor: &[u8]) -> bool {
        self.cursors.knows(cursor)
    }

    /// Takes over the cursors that another router has issued.
    pub(crate) fn inherit_cursors(&mut self, previous: &Self) {
        self.cursors.clone_from(&previous.cursors);
    }

    /// Retries all waiting commands now, in their order.
    pub(crate) fn end_backoff(&mut self, now: u64) {
        for (request, part) in self.requests.due(u64::MAX) {
            self.send_again(request, part, now);
        }
    }

    /// Sets the starting point of round-robin reads, so that clients do not all choose the same node first.
    pub(crate) fn set_first_turn(&mut self, turn: u32) {
        *self.reads.first_turn = turn;
    }

    /// Like [`submit`](Self::submit), but a read goes to the primary under every read policy.
    pub(crate) fn submit_to_primary<A: AsRef<[u8]>>(&mut self, argv: &[A], now: u64) -> Result<u64, RouteError> {
        let mut request = self.request_for(argv)?;
        *request.primary_only = true;
        self.enqueue(request, now)
    }

    /// Rejects a command that no map could make valid.
    pub(crate) fn check_arguments<A: AsRef<[u8]>>(&self, argv: &[A]) -> Result<(), RouteError> {
        match plan(argv, &self.map, &mut ReadRouter::default()) {
            Err(PlanError::Keys(_)) if keys_of(argv).is_err() && self.learning.keys_of(argv).is_ok() => Ok(()),
            Err(error @ (PlanError::Keys(_) | PlanError::CrossSlot { .. })) => Err(error.into()),
            _ => Ok(()),
        }
    }

    /// Returns the commands that the client has learned, which the router then need not ask for.
    pub(crate) fn learned(&self) -> &LearnedCommands {
        &self.learning.known
    }

    pub(crate) fn set_learned(&mut self, commands: LearnedCommands) {
        self.learning.known = commands;
    }

    /// Returns the request of a send, unless the send was abandoned.
    pub(crate) fn request_of(&self, send: u64) -> Option<u64> {
        let flight = self.flights.get(&send)?;
        (flight.request != NO_REQUEST && !*flight.abandoned).then_some(flight.request)
    }

    /// Forgets those of a request's sends that `withdraw`, given their node, has taken back before they were written.
    /// Cancel the request afterwards.
    pub(crate) fn withdraw_sends(&mut self, request: u64, mut withdraw: impl FnMut(u64, &Address) -> bool) {
        let parts = self
            .requests
            .get(request)
            .into_iter()
            .flat_map(|request| &request.parts);
        for send in parts.filter_map(Part::in_flight) {
            if self
                .flights
                .get(&send)
                .is_some_and(|flight| withdraw(send, &flight.node))
                && let Some(flight) = self.flights.remove(&send)
            {
                self.nodes.lost(&flight.node, send);
            }
        }
    }

    /// Returns whether several nodes can serve a send, and it has not yet had an attempt for each.
    pub(crate) fn may_try_other_node(&self, send: u64) -> bool {
        let check = || {
            let flight = self.flights.get(&send)?;
            let request = self.requests.get(flight.request)?;
            let part = request.parts.get(flight.part)?;
            let uses_replicas = request.readonly && !*request.primary_only && self.config.reads != ReadPolicy::Primary;
            let others = match part.slot {
                Some(slot) if uses_replicas => self.map.shard_for_slot(slot)?.replicas.len(),
                None if request.parts.len() == 1 => 1,
                _ => 0,
            };
            Some((part.retries as usize) < others)
        };
        check().unwrap_or(false)
    }

    /// Returns whether a send is one of several parts of its request.
    pub(crate) fn is_split(&self, send: u64) -> bool {
        let request = self.request_of(send).and_then(|request| self.requests.get(request));
        request.is_some_and(|request| request.parts.len() > 1)
    }

    /// Returns the keys in a send of a single command.
    pub(crate) fn keys_of_send(&self, send: u64) -> Vec<&[u8]> {
        let found = self.flights.get(&send).and_then(|flight| {
            let request = self.requests.get(flight.request)?;
            Some((request.commands.first()?, request.parts.get(flight.part)?.slot))
        });
        let Some((argv, slot)) = found else {
            return Vec::new();
        };
        let keys = self.learning.keys_of(argv).unwrap_or_default();
        let keys = keys.iter().filter_map(|key| argv.get(key.index as usize));
        keys.map(Vec::as_slice)
            .filter(|key| Some(key_slot(key)) == slot)
            .collect()
    }
}
