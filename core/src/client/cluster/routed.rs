//! The callers' requests in a cluster, and the router that decides what happens to them.
//!
//! Most commands go straight to the primary of their slot and succeed. Registering one with the router costs more
//! than all the rest of its work, so that is put off: it only gets its IDs, and is registered before the router next
//! changes. The router then decides exactly as if it had known the command from the start.

use alloc::collections::{BTreeMap, VecDeque};
use alloc::vec::Vec;

use crate::client::connections::command_queue::PendingRequest;
use crate::client::connections::connection::earlier;
use crate::client::connections::pending_outputs::UNBOUNDED;
use crate::client::settings::config::Config;
use crate::cluster::{Address, IDS_PER_COMMAND, RouteError, Router, RouterOutput};
use crate::resp::Decoder;

/// The number of answered commands that may stay in the list behind an unanswered one, beyond one for each of those.
const MAX_GAPS: usize = 4_096;

/// A command that was sent, and that the router does not know yet.
#[derive(Clone, Debug)]
struct Unregistered {
    pending: PendingRequest,
    bytes: Vec<u8>,
}

#[derive(Clone, Debug)]
pub(crate) struct Routed {
    router: Router,
    /// The callers' requests by router request ID, and the reverse map, which also has each request's size in bytes.
    requests: BTreeMap<u64, PendingRequest>,
    router_requests: BTreeMap<u64, (u64, usize)>,
    /// The commands from the send ID `first_send` on. An answered one leaves a gap.
    unregistered: VecDeque<Option<Unregistered>>,
    first_send: u64,
    unregistered_count: usize,
    /// A lower bound on their deadlines.
    earliest_deadline: u64,
    /// The total size of all commands.
    bytes: usize,
}

impl Routed {
    pub(crate) fn new(router: Router) -> Self {
        Self {
            router,
            requests: BTreeMap::new(),
            router_requests: BTreeMap::new(),
            unregistered: VecDeque::new(),
            first_send: 0,
            unregistered_count: 0,
            earliest_deadline: u64::MAX,
            bytes: 0,
        }
    }

    /// Returns the router, which may not know the latest sends.
    pub(crate) fn router(&self) -> &Router {
        &self.router
    }

    /// Returns the router, after registering all commands with it.
    #[inline]
    pub(crate) fn router_mut(&mut self) -> &mut Router {
        if !self.unregistered.is_empty() {
            self.register_all();
        }
        &mut self.router
    }

    fn register_all(&mut self) {
        let mut decoder = Decoder::new(UNBOUNDED);
        let sends = (self.first_send..).step_by(IDS_PER_COMMAND as usize);
        for (send, command) in sends.zip(core::mem::take(&mut self.unregistered)) {
            let Some(Unregistered { pending, bytes }) = command else {
                continue;
            };
            decoder.feed(&bytes);
            let words = decoder.poll().ok().flatten().into_iter().flat_map(|view| view.items());
            let argv: Vec<&[u8]> = words.filter_map(|word| word.as_bytes()).collect();
            let router_request = self
                .router
                .register(send, &argv, pending.needs_primary(), pending.queued_at);
            self.insert(router_request, pending, bytes.len());
        }
        self.unregistered_count = 0;
    }

    fn insert(&mut self, router_request: u64, pending: PendingRequest, size: usize) {
        if pending.deadline != u64::MAX {
            // The router has just accepted it.
            _ = self.router.deadline(router_request, pending.deadline);
        }
        self.requests.insert(router_request, pending);
        self.router_requests.insert(pending.request, (router_request, size));
    }

    /// Submits a request to the router.
    pub(crate) fn submit(
        &mut self,
        pending: PendingRequest,
        size: usize,
        submit: impl FnOnce(&mut Router) -> Result<u64, RouteError>,
    ) -> Result<(), RouteError> {
        let router_request = submit(self.router_mut())?;
        self.insert(router_request, pending, size);
        self.bytes += size;
        Ok(())
    }

    /// Records an encoded command for which [`Router::direct_node`] has just named a node. Returns its send ID.
    pub(super) fn submit_direct(&mut self, pending: PendingRequest, bytes: Vec<u8>) -> u64 {
        if self.unregistered.len() > 2 * self.unregistered_count + MAX_GAPS {
            self.register_all();
        }
        let send = self.router.reserve_send();
        if self.unregistered.is_empty() {
            self.first_send = send;
            self.earliest_deadline = u64::MAX;
        }
        self.earliest_deadline = self.earliest_deadline.min(pending.deadline);
        self.unregistered_count += 1;
        self.bytes += bytes.len();
        self.unregistered.push_back(Some(Unregistered { pending, bytes }));
        send
    }

    fn index_of(&self, send: u64) -> Option<usize> {
        usize::try_from(send.checked_sub(self.first_send)? / IDS_PER_COMMAND).ok()
    }

    /// Ends the request of a send whose reply needs no merging, and returns it. Otherwise changes nothing.
    pub(crate) fn answered(&mut self, send: u64, now: u64) -> Option<PendingRequest> {
        let entry = self.index_of(send).and_then(|index| self.unregistered.get_mut(index));
        let Some(command) = entry.and_then(Option::take) else {
            // A plain reply changes nothing that later sends depend on, so they can stay unregistered.
            let router_request = self.router.answered(send, now)?;
            return self.finish(router_request);
        };
        self.unregistered_count -= 1;
        self.bytes -= command.bytes.len();
        while let Some(None) = self.unregistered.front() {
            self.unregistered.pop_front();
            self.first_send += IDS_PER_COMMAND;
        }
        Some(command.pending)
    }

    /// Forgets a request that the router has finished.
    pub(crate) fn finish(&mut self, router_request: u64) -> Option<PendingRequest> {
        let pending = self.requests.remove(&router_request)?;
        self.bytes -= self
            .router_requests
            .remove(&pending.request)
            .map_or(0, |(_, size)| size);
        Some(pending)
    }

    /// Cancels a request in the router, and returns it if it was there. See [`Router::withdraw_sends`] for `withdraw`.
    pub(crate) fn cancel(
        &mut self,
        request: u64,
        withdraw: impl FnMut(u64, &Address) -> bool,
    ) -> Option<PendingRequest> {
        let router_request = self.router_request(request)?;
        self.router.withdraw_sends(router_request, withdraw);
        _ = self.router.cancel(router_request);
        self.finish(router_request)
    }

    /// Lets the next tick end a request, as its deadline would.
    pub(crate) fn expire(&mut self, request: u64, now: u64) {
        if let Some(router_request) = self.router_request(request) {
            _ = self.router.deadline(router_request, now);
        }
    }

    pub(crate) fn router_request(&mut self, request: u64) -> Option<u64> {
        self.router_mut();
        Some(self.router_requests.get(&request)?.0)
    }

    /// Expires a request without a deadline if its attempts have reached no node for too long. Call this after each
    /// failed attempt.
    pub(crate) fn limit_outage(&mut self, send: u64, has_reached_node: bool, config: &Config, now: u64) {
        if let Some(request) = self.router_mut().request_of(send)
            && let Some(pending) = self.requests.get_mut(&request)
            && pending.deadline == u64::MAX
        {
            if has_reached_node {
                pending.queued_at = now;
            } else if config.is_outage_too_long(now.saturating_sub(pending.queued_at)) {
                _ = self.router.deadline(request, now);
            }
        }
    }

    #[inline]
    pub(crate) fn poll(&mut self) -> Option<RouterOutput> {
        self.router.poll()
    }

    pub(crate) fn next_tick_ms(&self) -> Option<u64> {
        let has_deadline = !self.unregistered.is_empty() && self.earliest_deadline < u64::MAX;
        earlier(
            self.router.next_tick_ms(),
            has_deadline.then_some(self.earliest_deadline),
        )
    }

    /// Returns the caller's request that a send belongs to, if the caller still waits.
    pub(crate) fn request_of(&self, send: u64) -> Option<&PendingRequest> {
        match self.index_of(send).and_then(|index| self.unregistered.get(index)) {
            Some(command) => Some(&command.as_ref()?.pending),
            None => self.requests.get(&self.router.request_of(send)?),
        }
    }

    pub(crate) fn requests(&self) -> impl Iterator<Item = &PendingRequest> {
        self.requests
            .values()
            .chain(self.unregistered.iter().flatten().map(|command| &command.pending))
    }

    /// Replaces each request's deadline.
    pub(crate) fn change_deadlines(&mut self, deadline: &dyn Fn(&PendingRequest) -> u64) {
        self.router_mut();
        for (request, pending) in self.requests.iter_mut().filter(|(_, it)| it.deadline != deadline(it)) {
            pending.deadline = deadline(pending);
            _ = self.router.deadline(*request, pending.deadline);
        }
    }

    pub(crate) fn len(&self) -> usize {
        self.requests.len() + self.unregistered_count
    }

    /// Returns the total size of the commands in bytes.
    pub(crate) fn bytes(&self) -> usize {
        self.bytes
    }
}
