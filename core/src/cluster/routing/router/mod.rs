//! A cluster client as a state machine. It takes commands and replies, and emits sends, map refreshes and results.

mod broadcasts;
mod config;
mod coverage;
mod expiry;
#[cfg(feature = "client")]
mod for_client;
mod learning;
mod liveness;
mod output;
mod redirects;
mod replicas;
mod request;
mod scan;
mod zones;

use alloc::collections::{BTreeMap, BTreeSet, VecDeque};
use alloc::vec::Vec;

pub use config::RouterConfig;
#[cfg(feature = "client")]
pub(crate) use for_client::IDS_PER_COMMAND;
use learning::Learning;
use liveness::Liveness;
pub use output::{RouteError, RouterOutput};
use request::{Part, PartState, Request, Requests};
use zones::Zones;

use super::merge::merge;
use super::plan::{PlanError, implied_slot, plan_for_slot};
use super::read::{ReadPolicy, ReadRouter};
use super::resend::without_blocking;
use crate::added::Added;
use crate::cluster::address::Address;
use crate::cluster::map::{Health, NodeRole, SlotMap};
use crate::cluster::redirect::Redirect;
use crate::cluster::{SLOTS, key_slot};
use crate::command::{Binding, CommandInfo, KeysError, Waits, instead_of};
use crate::random::Random;
use crate::resp::{Value, write_command};
use crate::secrets::debug_only;

/// The request ID of a send that no request waits for. Real IDs start at 1.
const NO_REQUEST: u64 = 0;

/// A send that is in flight.
#[derive(Clone, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
struct Flight {
    request: u64,
    part: usize,
    node: Address,
    /// The number of replies to discard: the one to `ASKING`.
    skip: u32,
    wanted: u32,
    replies: Vec<Value>,
    sent_at: Added<u64>,
    waits: Added<Waits>,
    /// Whether the send was abandoned and its connection is to be closed. Replies may still arrive.
    #[cfg_attr(feature = "serde", serde(rename = "given_up"))]
    abandoned: Added<bool>,
}

/// A Redis Cluster client without I/O. It routes commands, follows redirects, retries, and requests slot map refreshes.
///
/// # Contract
/// Submit commands (1), carry out the outputs of [`poll`](Self::poll) (2), and report the results (3). Call
/// [`tick`](Self::tick) at [`next_tick_ms`](Self::next_tick_ms). Times are in milliseconds, from any monotonic clock.
///
/// Connections are shared: any number of commands can be in flight on one. Commands that would change a connection's
/// state are rejected ([`RouteError::ChangesConnection`]). Blocking commands ([`is_blocking`](Self::is_blocking)) need
/// a dedicated connection.
///
/// ```
/// use quorate::cluster::{Address, Router, RouterConfig, RouterOutput, SlotMap};
/// use quorate::resp::Value;
///
/// let mut router = Router::new(RouterConfig { seeds: vec![Address::new("10.0.0.1", 6379)], ..RouterConfig::default() })?;
/// let request = router.submit(&["GET", "foo"], 0)?;                                          // 1
/// while let Some(output) = router.poll() {                                                     // 2
///     match output {
///         RouterOutput::Refresh { nodes } => {
///             let text = format!("a {}@16379 master - 0 0 1 connected 0-16383", nodes[0]);
///             let map = SlotMap::from_nodes(text.as_bytes(), &nodes[0]).expect("a map");
///             router.topology(map, 1);                                                         // 3
///         }
///         RouterOutput::Send { id, bytes, .. } => {
///             assert_eq!(bytes, b"*2\r\n$3\r\nGET\r\n$3\r\nfoo\r\n");
///             router.reply(id, Value::bulk("bar"), 2)?;                                        // 3
///         }
///         RouterOutput::Done { request: done, reply } => {
///             assert_eq!((done, reply), (request, Ok(Value::bulk("bar"))));
///         }
///         _ => {}
///     }
/// }
/// # Ok::<(), quorate::cluster::RouteError>(())
/// ```
#[derive(Clone)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Router {
    config: RouterConfig,
    map: SlotMap,
    has_map: bool,
    reads: ReadRouter,
    random: Random,
    requests: Requests,
    flights: BTreeMap<u64, Flight>,
    next: u64,
    /// The unreachable nodes, each with the time until which it is avoided.
    avoided: BTreeMap<Address, u64>,
    /// Whether a map refresh is in flight.
    refreshing: bool,
    /// The time of the last refresh attempt.
    refreshed: Option<u64>,
    /// Whether to refresh the map as soon as the rate limit allows.
    stale: bool,
    outputs: VecDeque<RouterOutput>,
    nodes: Added<Liveness>,
    /// How long a node with pending replies may stay silent. 0 means no limit, as in states saved without this field.
    answer_timeout_ms: Added<u64>,
    learning: Added<Learning>,
    zones: Added<Zones>,
    replicas: Added<replicas::Checks, 5>,
    #[cfg_attr(feature = "serde", serde(default))]
    cursors: Added<scan::Cursors, 6>,
    /// The broadcasts whose result waits for a map. Only a client's router has any, and it is never saved.
    #[cfg_attr(feature = "serde", serde(skip))]
    unconfirmed: BTreeSet<u64>,
}

debug_only!(Router { config });

/// The default for [`Router::set_answer_timeout_ms`].
const ANSWER_TIMEOUT: u64 = 10_000;

impl Router {
    /// Creates a router. It has no slot map yet, and will request one from the seed nodes.
    ///
    /// # Errors
    /// [`RouteError::NoSeeds`] if `config.seeds` is empty.
    pub fn new(config: RouterConfig) -> Result<Self, RouteError> {
        if config.seeds.is_empty() {
            return Err(RouteError::NoSeeds);
        }
        Ok(Self {
            map: SlotMap::new(),
            has_map: false,
            reads: ReadRouter::new(config.reads.clone(), config.seed),
            random: Random::new(config.seed),
            requests: Requests::default(),
            flights: BTreeMap::new(),
            next: 1,
            avoided: BTreeMap::new(),
            refreshing: false,
            refreshed: None,
            stale: false,
            outputs: VecDeque::new(),
            nodes: Added::default(),
            answer_timeout_ms: Added(ANSWER_TIMEOUT),
            learning: Added::default(),
            zones: Added::default(),
            replicas: Added::default(),
            cursors: Added::default(),
            unconfirmed: Default::default(),
            config,
        })
    }

    // ---- inputs

    /// Submits a command. Returns the request ID that its [`RouterOutput::Done`] will carry. `now` is in milliseconds.
    ///
    /// `SCAN` covers the whole cluster, node by node. Start with cursor 0, continue with the cursor of each reply, and
    /// stop when it is 0. It finds every key, also across failovers and while slots move. A cursor is valid only
    /// on its router, and until the page after the next.
    ///
    /// # Errors
    /// - [`RouteError::Plan`] if no map could make the command valid: it is unknown, has the wrong number of arguments,
    ///   or spans slots and cannot be split.
    /// - [`RouteError::ChangesConnection`] if it would change the state of its connection, as `MULTI` and `SUBSCRIBE`
    ///   do.
    pub fn submit<A: AsRef<[u8]>>(&mut self, argv: &[A], now: u64) -> Result<u64, RouteError> {
        let request = self.request_for(argv)?;
        self.enqueue(request, now)
    }

    fn request_for<A: AsRef<[u8]>>(&self, argv: &[A]) -> Result<Request, RouteError> {
        check(argv)?;
        if !self.has_map {
            // The command is planned later, but invalid arguments are reported now.
            self.learning.keys_of(argv).map_err(PlanError::Keys)?;
        }
        let info = CommandInfo::find(argv);
        Ok(
            match info.is_some_and(|info| info.name == "scan" && info.takes(argv.len())) {
                true => self.cursors.request(owned(argv)),
                false => Request::new(
                    alloc::vec![owned(argv)],
                    info.is_some_and(CommandInfo::is_readonly),
                    info.and_then(|info| implied_slot(info.name, argv)),
                ),
            },
        )
    }

    /// Submits any command to the owner of `slot`, and returns the request ID. Use it for commands that
    /// [`submit`](Self::submit) rejects as unknown, such as those of modules or newer servers. The command is treated
    /// as a write. `now` is in milliseconds.
    ///
    /// # Errors
    /// [`RouteError::UnknownSlot`], [`RouteError::ChangesConnection`], or [`RouteError::Plan`] if `argv` is empty.
    pub fn submit_to_slot<A: AsRef<[u8]>>(&mut self, argv: &[A], slot: u16, now: u64) -> Result<u64, RouteError> {
        if slot >= SLOTS {
            return Err(RouteError::UnknownSlot(slot));
        }
        if argv.is_empty() {
            return Err(PlanError::Keys(KeysError::UnknownCommand).into());
        }
        check(argv)?;
        self.enqueue(Request::new(alloc::vec![owned(argv)], false, Some(slot)), now)
    }

    /// Submits a transaction, and returns the request ID. Pass the commands without `MULTI` and `EXEC`. Their keys must
    /// hash to one slot. The reply is that of `EXEC`. `now` is in milliseconds.
    ///
    /// If the slot has moved, the whole transaction is resent. During a migration (`ASK`) it is resent after a single
    /// `ASKING`, which the server keeps in effect until `EXEC`. If its keys are split between the two nodes, `EXEC`
    /// replies `TRYAGAIN` and nothing is executed.
    ///
    /// # Errors
    /// [`RouteError::Plan`] if a command is unknown or invalid, or if the keys span slots.
    /// [`RouteError::ChangesConnection`] if a command would change the state of the connection.
    pub fn submit_transaction<A: AsRef<[u8]>>(&mut self, commands: &[Vec<A>], now: u64) -> Result<u64, RouteError> {
        let mut slot = None;
        for argv in commands {
            check(argv)?;
            let name = CommandInfo::find(argv).map_or("", |info| info.name);
            for key in self.learning.keys_of(argv).map_err(PlanError::Keys)? {
                let second = key_slot(argv[key.index as usize].as_ref());
                let first = *slot.get_or_insert(second);
                if first != second {
                    return Err(PlanError::CrossSlot { name, first, second }.into());
                }
            }
        }
        let wrap = |word: &str| alloc::vec![word.as_bytes().to_vec()];
        let commands = commands.iter().map(|argv| owned(argv));
        let all = [wrap("MULTI")].into_iter().chain(commands).chain([wrap("EXEC")]);
        self.enqueue(Request::new(all.collect(), false, slot), now)
    }

    fn enqueue(&mut self, submitted: Request, now: u64) -> Result<u64, RouteError> {
        if submitted.readonly && !*submitted.primary_only {
            self.look_for_replicas(now);
        }
        let request = self.next;
        self.next += 1;
        self.requests.insert(request, submitted);
        if !self.has_map {
            self.request_map(now);
            return Ok(request);
        }
        match self.begin(request, now) {
            // The map may be stale, so wait for a new one.
            Err(PlanError::SlotUnserved { .. } | PlanError::NoNodes) => {
                self.request_map(now);
                Ok(request)
            }
            Err(error) => {
                // Undo the submission, including its ID.
                self.requests.remove(request);
                self.next = request;
                Err(error.into())
            }
            Ok(()) => Ok(request),
        }
    }

    /// Sets or replaces a request's deadline, as a time in milliseconds. A request that is not served by then fails
    /// with [`RouteError::TimedOut`] and had no effect, unless [`retry_writes`](RouterConfig::retry_writes) allowed it
    /// to be resent. A write that is in flight at the deadline ends as if its connection were lost.
    ///
    /// # Errors
    /// [`RouteError::UnknownRequest`] if the request is unknown or already complete.
    pub fn deadline(&mut self, request: u64, at: u64) -> Result<(), RouteError> {
        match self.requests.set_deadline(request, at) {
            true => Ok(()),
            false => Err(RouteError::UnknownRequest(request)),
        }
    }

    /// Cancels a request. Its unsent parts are never sent, and no [`RouterOutput::Done`] is emitted for it.
    ///
    /// # Errors
    /// [`RouteError::UnknownRequest`] if the request is unknown or already complete.
    pub fn cancel(&mut self, request: u64) -> Result<(), RouteError> {
        let cancelled = self.requests.remove(request);
        let cancelled = cancelled.ok_or(RouteError::UnknownRequest(request))?;
        for send in cancelled.parts.iter().filter_map(Part::in_flight) {
            self.abandon(send);
        }
        Ok(())
    }

    /// Call this with each reply to the send `id`, in order. `now` is in milliseconds.
    ///
    /// # Errors
    /// [`RouteError::UnknownSend`] if the send is not in flight.
    pub fn reply(&mut self, id: u64, reply: Value, now: u64) -> Result<(), RouteError> {
        let flight = self.flights.get_mut(&id).ok_or(RouteError::UnknownSend(id))?;
        // A reply on a dedicated connection does not prove that the shared ones are alive.
        if !flight.waits.is_dedicated() {
            self.nodes.record_reply(&flight.node, now);
        }
        if flight.skip > 0 {
            flight.skip -= 1;
            return Ok(());
        }
        flight.replies.push(reply);
        if (flight.replies.len() as u64) < u64::from(flight.wanted) {
            return Ok(());
        }
        if let Some(flight) = self.flights.remove(&id).filter(|flight| !flight.abandoned.0) {
            self.avoided.remove(&flight.node);
            if let (NO_REQUEST, Some(reply)) = (flight.request, flight.replies.last()) {
                self.learn_zone(&flight.node, reply);
                self.learn_replica_state(id, &flight.node, reply, now);
            }
            self.handle_replies(id, flight, now);
            self.resume_after_learning(now);
        }
        Ok(())
    }

    /// Reports a non-error reply to the send `id` without decoding it into a [`Value`]. If the request waits for
    /// nothing else, completes it and returns its ID; no [`RouterOutput::Done`] follows. Otherwise returns `None`, and
    /// the reply must be passed to [`reply`](Self::reply). `now` is in milliseconds.
    pub fn answered(&mut self, id: u64, now: u64) -> Option<u64> {
        let flight = self.flights.get(&id)?;
        if (flight.skip, flight.wanted, flight.abandoned.0) != (0, 1, false) {
            return None;
        }
        let number = flight.request;
        let request = self.requests.get(number)?;
        let may_have_parts = request.parts.len() != 1 || self.unconfirmed.contains(&number);
        if may_have_parts || *request.scan || self.learning.is_own_query(number) {
            return None;
        }
        let flight = self.flights.remove(&id)?;
        if !flight.waits.is_dedicated() {
            self.nodes.record_reply(&flight.node, now);
        }
        if !self.avoided.is_empty() {
            self.avoided.remove(&flight.node);
        }
        self.requests.remove(number);
        Some(number)
    }

    /// Requests a new slot map as soon as the rate limit allows. Call this when you learn outside the router that a
    /// slot has moved. `now` is in milliseconds.
    pub fn refresh(&mut self, now: u64) {
        self.request_map(now);
    }

    /// Call this when the connection for the send `id` could not be opened, or was lost before all replies arrived.
    /// `sent` is whether any of its bytes may have reached the node. `now` is in milliseconds.
    ///
    /// # Errors
    /// [`RouteError::UnknownSend`] if the send is not in flight.
    pub fn lost(&mut self, id: u64, sent: bool, now: u64) -> Result<(), RouteError> {
        let flight = self.flights.remove(&id).ok_or(RouteError::UnknownSend(id))?;
        self.nodes.lost(&flight.node, id);
        if !flight.abandoned.0 {
            self.avoid(&flight.node, now);
            self.request_map(now);
            self.unanswered(flight.request, flight.part, sent, now);
            self.resume_after_learning(now);
        }
        Ok(())
    }

    /// Sets a new slot map, usually in response to [`RouterOutput::Refresh`], and sends the requests that waited for
    /// it. `now` is in milliseconds.
    ///
    /// A map without slots is from a node that has left the cluster. The router then asks the other nodes, and accepts
    /// it only if it has no other.
    pub fn topology(&mut self, mut map: SlotMap, now: u64) {
        if self.refreshing && map.ranges().is_empty() {
            if self.skip_map_source(now) {
                return;
            } else if !self.map.ranges().is_empty() {
                return self.topology_failed(now);
            }
        }
        self.refreshing = false;
        self.stale = false;
        self.zones.fill(&mut map);
        let changes = map.diff(&self.map);
        let before = core::mem::replace(&mut self.map, map);
        self.has_map = true;
        if !changes.is_empty() {
            self.update_broadcasts(&before, now);
            self.outputs.push_back(RouterOutput::Changed(changes));
            self.query_zones(now);
        }
        self.release_broadcasts();
        self.begin_unplanned(now);
        for (request, part) in self.requests.waiting_for_map() {
            self.send_again(request, part, now);
        }
        self.leave_unresponsive_nodes(now);
    }

    /// Call this when no node returned a slot map. Requests that are not planned yet fail. Other requests that wait for
    /// the map use up one retry, and the refresh is repeated later. `now` is in milliseconds.
    pub fn topology_failed(&mut self, now: u64) {
        self.refreshing = false;
        self.stale = true;
        self.refreshed = Some(now);
        self.release_broadcasts();
        for (request, part) in self.requests.waiting_for_map() {
            self.wait_for_map(request, part, now);
        }
        for request in self.requests.unplanned() {
            self.finish(request, Err(PlanError::NoNodes.into()));
        }
        // Without a map all requests were unplanned and have now failed, so no refresh is needed.
        self.stale = self.has_map;
    }

    /// Advances the time to `now`, in milliseconds, and handles due retries, refreshes, timeouts and deadlines.
    pub fn tick(&mut self, now: u64) {
        self.avoided.retain(|_, until| *until > now);
        self.check_timeouts(now);
        self.expire(now);
        if self.stale {
            self.request_map(now);
        }
        for (request, part) in self.requests.due(now) {
            self.send_again(request, part, now);
        }
        self.resume_after_learning(now);
    }

    /// Sets how long a node with pending replies may stay silent, in milliseconds. 0 means no limit. Default 10,000.
    ///
    /// After that time the node counts as unresponsive: its reads are retried elsewhere, the outcome of its writes is
    /// unknown, and later commands wait until it replies or is replaced. The timeout of a blocking command, such as
    /// `BLPOP`, is added to the limit.
    pub fn set_answer_timeout_ms(&mut self, milliseconds: u64) {
        self.answer_timeout_ms.0 = milliseconds;
    }

    /// Records a node's response time in microseconds, for [`ReadPolicy::LowestLatency`].
    pub fn measured(&mut self, node: &Address, microseconds: u64) {
        if let Some(node) = self.map.find_address(node).and_then(|index| self.map.node(index)) {
            self.reads.measured(&node.name(), microseconds);
        }
    }

    // ---- outputs and queries

    /// Returns the next output, or `None` if there is none.
    pub fn poll(&mut self) -> Option<RouterOutput> {
        self.outputs.pop_front()
    }

    /// Returns whether a send needs a dedicated connection, because it may block, as `BLPOP` and `XREAD BLOCK` do. On a
    /// shared connection it would delay all other commands. Returns false for `WAIT`, which must use the connection of
    /// the preceding writes.
    pub fn is_blocking(&self, send: u64) -> bool {
        self.flights
            .get(&send)
            .is_some_and(|flight| flight.waits.is_dedicated())
    }

    /// Returns the time in milliseconds at which to call [`tick`](Self::tick) next, or `None` if no timer is set. Any
    /// input may change it.
    pub fn next_tick_ms(&self) -> Option<u64> {
        let every = self.config.refresh_every_ms;
        let refresh = self.refreshed.map_or(0, |at| at.saturating_add(every));
        let refresh = (self.stale && !self.refreshing).then_some(refresh);
        let is_watched = *self.answer_timeout_ms > 0 && !self.flights.is_empty();
        let silence = self.nodes.next_check().filter(|_| is_watched);
        self.requests.next_due().into_iter().chain(refresh).chain(silence).min()
    }

    /// Returns the current slot map, which is empty until the first one arrives.
    pub fn map(&self) -> &SlotMap {
        &self.map
    }

    /// Returns the number of pending requests.
    pub fn pending(&self) -> usize {
        self.requests.len()
    }

    /// Returns a hash of the whole state, which is the same on every platform and in every language.
    #[cfg(feature = "serde")]
    pub fn state_hash(&self) -> u64 {
        crate::saved::hash(self)
    }

    // ---- internals

    /// Requests a new map, now if the rate limit allows and otherwise later.
    fn request_map(&mut self, now: u64) {
        if self.refreshing {
            return;
        }
        let soon = self
            .refreshed
            .is_some_and(|at| now < at.saturating_add(self.config.refresh_every_ms));
        if soon && self.has_map {
            self.stale = true;
            return;
        }
        (self.refreshing, self.stale, self.refreshed) = (true, false, Some(now));
        let nodes = self.map_sources();
        self.outputs.push_back(RouterOutput::Refresh { nodes });
    }

    /// Avoids the node that was to be asked first, and repeats the refresh if another is left. Returns whether it does.
    fn skip_map_source(&mut self, now: u64) -> bool {
        let mut nodes = self.map_sources();
        if let Some(first) = nodes.first() {
            let span = self.config.avoid_for_ms.max(self.config.refresh_every_ms);
            self.avoided.insert(first.clone(), now.saturating_add(span));
            nodes.rotate_left(1);
        }
        let has_other = nodes.first().is_some_and(|node| !self.avoided.contains_key(node));
        self.outputs
            .extend(has_other.then_some(RouterOutput::Refresh { nodes }));
        has_other
    }

    fn map_sources(&self) -> Vec<Address> {
        let known = self.map.nodes().iter().filter(|node| node.health == Health::Online);
        let known = known.filter_map(|node| node.address.clone());
        let mut nodes: Vec<Address> = Vec::new();
        for address in known.chain(self.config.seeds.iter().cloned()) {
            if !nodes.contains(&address) {
                nodes.push(address);
            }
        }
        // Reachable nodes come first, so that a dead seed does not delay all requests.
        let avoided = &self.avoided;
        nodes.sort_by_key(|node| avoided.contains_key(node));
        nodes
    }

    fn begin_unplanned(&mut self, now: u64) {
        for request in self.requests.unplanned() {
            if let Err(error) = self.begin(request, now) {
                self.finish(request, Err(error.into()));
            }
        }
    }

    /// Plans a request and sends its parts.
    fn begin(&mut self, id: u64, now: u64) -> Result<(), PlanError> {
        let Some(request) = self.requests.get(id) else {
            return Ok(());
        };
        let arguments = request.commands.get(1).unwrap_or(&request.commands[0]).len();
        let planned = match request.slot {
            Some(slot) if *request.scan => plan_for_slot(scan::served(&self.map, slot), arguments, &self.map)?,
            Some(slot) => plan_for_slot(slot, arguments, &self.map)?,
            None => match self.plan_or_query(id, now)? {
                Some(planned) => planned,
                None => return Ok(()),
            },
        };
        let Some(request) = self.requests.get(id) else {
            return Ok(());
        };
        let address = |index: u16| self.map.node(index).and_then(|node| node.address.clone());
        let whole = request.commands.len() > 1;
        let parts = planned.parts.iter().take(if whole { 1 } else { usize::MAX });
        let parts: Vec<Part> = parts
            .map(|part| Part::new(part.arguments.clone(), part.slot, address(part.node)))
            .collect();
        let nodes: Vec<Option<Address>> = parts.iter().map(|part| part.node.clone()).collect();
        self.requests.planned(id, planned, parts);
        for (part, node) in nodes.into_iter().enumerate() {
            match node {
                Some(node) if !self.is_avoided(&node) && !self.is_stale_replica(&node, now) => {
                    self.send(id, part, node, false, now);
                }
                _ => self.send_again(id, part, now),
            }
        }
        Ok(())
    }

    /// Marks an unreachable or unresponsive node to be avoided for `avoid_for_ms`.
    fn avoid(&mut self, node: &Address, now: u64) {
        let until = now.saturating_add(self.config.avoid_for_ms);
        self.avoided.insert(node.clone(), until);
    }

    fn is_avoided(&self, node: &Address) -> bool {
        self.avoided.contains_key(node) || self.nodes.is_unresponsive(node)
    }

    /// Handles a part that got no reply. A write that may have been executed is only retried with `retry_writes`.
    fn unanswered(&mut self, id: u64, part: usize, sent: bool, now: u64) {
        let Some(request) = self.requests.get(id) else {
            return;
        };
        let traits = request.traits();
        let is_safe =
            request.readonly || ((traits.is_idempotent || traits.name == "script|load") && request.slot.is_none());
        let can_resend = traits.binding.survives_loss() && (is_safe || self.config.retry_writes);
        if (sent && !can_resend) || traits.binding == Binding::Connection {
            return match request.parts.len() {
                1 => self.finish(id, Err(RouteError::Unknown)),
                _ => self.complete_part(id, part, None),
            };
        }
        self.retry_later(id, part, None, now);
    }

    /// Sends a part to a node. If the node is unresponsive, the part waits until it replies or the map replaces it.
    fn send(&mut self, id: u64, part: usize, node: Address, asking: bool, now: u64) {
        if self.nodes.is_unresponsive(&node) {
            self.request_map(now);
            return self.retry_later(id, part, None, now);
        }
        let page = self.requests.get(id).and_then(|request| request.page.as_deref());
        let wants_view = page.is_some_and(scan::Page::wants_view);
        if let Some(at) = page.map(scan::Page::not_before).filter(|at| *at > now) {
            return self.requests.set(id, part, PartState::Waiting(at));
        }
        self.requests.set(id, part, PartState::Sent);
        let Some(request) = self.requests.get(id) else {
            return;
        };
        let transaction = request.commands.len() > 1;
        let Some(state) = request.parts.get(part) else {
            return;
        };
        let mut bytes = Vec::new();
        if asking {
            write_command(&[b"ASKING"], &mut bytes);
        }
        let (mut wanted, mut waits) = (0, Waits::No);
        for argv in scan::VIEW_COMMANDS.iter().filter(|_| wants_view) {
            write_command(argv, &mut bytes);
            wanted += 1;
        }
        for argv in request.commands.iter().filter(|_| !wants_view) {
            let argv: Vec<&[u8]> = match transaction {
                true => argv.iter().map(Vec::as_slice).collect(),
                false => {
                    let argument = |index: &u32| argv.get(*index as usize).map(Vec::as_slice);
                    state.arguments.iter().filter_map(argument).collect()
                }
            };
            // Commands do not block inside a transaction.
            if !transaction {
                waits = self.learning.known.waits(&argv);
            }
            // `ASKING` holds for one command only.
            if waits != Waits::No && !asking && request.traits().binding == Binding::Moment {
                write_command(&without_blocking(&argv), &mut bytes);
                wanted += 1;
            }
            write_command(&argv, &mut bytes);
            wanted += 1;
        }
        let readonly = request.readonly && self.role(&node, state.slot) == Some(NodeRole::Replica);
        if readonly {
            self.check_replica(&node, now);
        }
        let send = self.next;
        self.next += 1;
        if let Some(part) = self.requests.part_mut(id, part) {
            *part.send = send;
        }
        let flight = Flight {
            skip: u32::from(asking),
            wanted,
            waits: Added(waits),
            ..Flight::new(id, part, node, now)
        };
        self.emit_send(send, flight, bytes, readonly);
    }

    /// Sends a command of the router's own, and returns the send ID.
    fn query(&mut self, node: Address, argv: &[&[u8]], is_replica: bool, now: u64) -> u64 {
        let (send, mut bytes) = (self.next, Vec::new());
        self.next += 1;
        write_command(argv, &mut bytes);
        self.emit_send(send, Flight::new(NO_REQUEST, 0, node, now), bytes, is_replica);
        send
    }

    fn emit_send(&mut self, id: u64, flight: Flight, bytes: Vec<u8>, readonly: bool) {
        if let (Some(waits), timeout @ 1..) = (flight.waits.max_ms(), *self.answer_timeout_ms) {
            let until = flight.sent_at.saturating_add(timeout).saturating_add(waits);
            self.nodes.schedule_check(until);
        }
        self.outputs.push_back(RouterOutput::Send {
            id,
            node: flight.node.clone(),
            bytes,
            replies: flight.wanted + flight.skip,
            readonly,
        });
        self.flights.insert(id, flight);
    }

    /// Returns the role of the node at `address`. That is nearly always the slot's owner, which avoids a search.
    fn role(&self, address: &Address, slot: Option<u16>) -> Option<NodeRole> {
        let owner = slot.and_then(|slot| self.map.node_for_slot(slot));
        let owner = owner.filter(|node| node.address.as_ref() == Some(address));
        let node = owner.or_else(|| self.map.node(self.map.find_address(address)?));
        node.map(|node| node.role)
    }

    /// Sends a part to the node that the current map names. If there is none, the part waits for a new map.
    fn send_again(&mut self, id: u64, part: usize, now: u64) {
        let Some(request) = self.requests.get(id) else {
            return;
        };
        // A scan cursor is only valid on one node.
        let readonly = request.readonly && !*request.scan && !*request.primary_only;
        let Some(state) = request.parts.get(part) else {
            return;
        };
        let Some(slot) = state.slot else {
            let any = self.may_use_any_primary(request, state);
            let planned_node = state.node.clone();
            // A command that any node can serve goes to a primary that is not avoided.
            let other = || {
                let primaries = self
                    .map
                    .shards()
                    .iter()
                    .filter_map(|shard| self.map.node(shard.primary?));
                let mut addresses = primaries.filter_map(|node| node.address.clone());
                addresses.find(|address| !self.is_avoided(address))
            };
            match (if any { other() } else { None }).or(planned_node) {
                Some(address) => self.send(id, part, address, false, now),
                None => self.wait_for_map(id, part, now),
            }
            return;
        };
        let is_avoided = |router: &Self, index: u16| {
            let address = router.map.node(index).and_then(|node| node.address.as_ref());
            address.is_some_and(|address| router.is_avoided(address))
        };
        let shard = self.map.shard_for_slot(slot).cloned();
        let node = shard.and_then(|mut shard| match readonly {
            true => {
                shard.replicas.retain(|index| !is_avoided(self, *index));
                self.drop_stale_replicas(&mut shard, now);
                let chosen = self.reads.choose(&self.map, &shard)?;
                match is_avoided(self, chosen) && self.config.reads != ReadPolicy::Primary {
                    // The primary is the avoided node, so try a replica.
                    true => shard.replicas.first().copied().or(Some(chosen)),
                    false => Some(chosen),
                }
            }
            false => shard.primary,
        });
        match node
            .and_then(|index| self.map.node(index))
            .and_then(|node| node.address.clone())
        {
            Some(address) => self.send(id, part, address, false, now),
            None => self.wait_for_map(id, part, now),
        }
    }

    /// Makes a part wait for a new map. Each wait counts toward `max_retries`.
    fn wait_for_map(&mut self, id: u64, part: usize, now: u64) {
        let limit = self.config.max_retries;
        let Some(state) = self.requests.part_mut(id, part) else {
            return;
        };
        state.retries += 1;
        if state.retries > limit {
            let error = RouteError::TooManyRetries {
                tries: state.retries,
                last: state.last.take(),
            };
            return self.finish(id, Err(error));
        }
        self.requests.set(id, part, PartState::WaitingForMap);
        self.request_map(now);
    }

    /// Handles the complete set of replies to a send.
    fn handle_replies(&mut self, id: u64, mut flight: Flight, now: u64) {
        let traits = || {
            self.requests
                .get(flight.request)
                .map(Request::traits)
                .unwrap_or_default()
        };
        // Outside a transaction, only `without_blocking` gives a second reply.
        let has_trial = flight.replies.len() == 2 && *flight.waits != Waits::No;
        let may_have_blocked = !has_trial || !flight.replies.remove(0).is_error();
        let mut errors = flight.replies.iter().filter(|reply| reply.is_error());
        let redirect = errors.find_map(|error| Redirect::rejection(error.as_bytes()?, traits().has_user_errors));
        if redirect.is_none() && self.requests.get(flight.request).is_some_and(|request| *request.scan) {
            return self.scan_replied(flight.request, &flight.node, flight.replies, now);
        }
        // In a transaction, a redirect can be any of the replies. Errors from running its commands are nested in the
        // reply to `EXEC`.
        let Some(reply) = flight.replies.pop() else { return };
        let (request, part) = (flight.request, flight.part);
        let Some(redirect) = redirect.map(|redirect| redirect.seen_at(&flight.node)) else {
            return self.complete_part(request, part, Some(reply));
        };
        if !redirect.allows_resend(traits().binding, may_have_blocked) {
            if flight.waits.is_dedicated() {
                self.request_map(now);
            }
            return self.complete_part(request, part, Some(reply));
        }
        match redirect {
            Redirect::Moved { slot, address } => {
                // Of all the sends in flight when a slot moved, only the first `MOVED` changes the map.
                let serves = self.map.node_for_slot(slot).and_then(|node| node.address.as_ref());
                if serves != Some(&address) {
                    let before = self.map.clone();
                    self.map.apply_moved(slot, &address);
                    self.update_broadcasts(&before, now);
                    self.outputs.push_back(RouterOutput::Changed(self.map.diff(&before)));
                }
                self.request_map(now);
                match address == flight.node {
                    // A redirect to the same address means that it now refers to a different server.
                    true => self.reconnect(id, &address),
                    false => return self.redirect(request, part, address, false, now),
                }
                self.retry_later(request, part, Some(reply), now);
            }
            Redirect::Ask { address, .. } => self.redirect(request, part, address, true, now),
            Redirect::Redirect { address } => {
                self.request_map(now);
                self.redirect(request, part, address, false, now);
            }
            Redirect::CrossSlot => self.complete_part(request, part, Some(reply)),
            // The command was not executed, and can be retried later or on another node.
            _ => {
                if redirect != Redirect::TryAgain {
                    self.request_map(now);
                }
                if redirect == Redirect::ReadOnly {
                    self.reconnect(id, &flight.node);
                }
                if redirect.prevents_reads() {
                    // Reads can go to another node meanwhile. Other commands must wait for this one.
                    let until = now.saturating_add(self.config.max_backoff_ms);
                    self.avoided.insert(flight.node, until);
                }
                self.retry_later(request, part, Some(reply), now);
            }
        }
    }

    /// Requests new connections to `node`, because the connection of `send` leads to the wrong server.
    fn reconnect(&mut self, send: u64, node: &Address) {
        if self.nodes.record_reconnect(node, send, self.next) {
            self.outputs.push_back(RouterOutput::Reconnect { node: node.clone() });
        }
    }

    /// Schedules a retry, with exponential backoff and 50% jitter.
    fn retry_later(&mut self, request: u64, part: usize, last: Option<Value>, now: u64) {
        let limit = self.config.max_retries;
        let Some(state) = self.requests.part_mut(request, part) else {
            return;
        };
        let retries = state.retries;
        state.retries += 1;
        if retries >= limit {
            let tries = retries + 1;
            return self.finish(request, Err(RouteError::TooManyRetries { tries, last }));
        }
        state.last = last;
        let wait = self
            .random
            .backoff(self.config.backoff_ms, self.config.max_backoff_ms, retries);
        // Parts that failed together are retried together. Otherwise the jitter would reorder a pipeline.
        let at = self
            .requests
            .due_after(retries + 1, now)
            .unwrap_or(now.saturating_add(wait));
        self.requests.set(request, part, PartState::Waiting(at));
    }

    fn complete_part(&mut self, id: u64, part: usize, reply: Option<Value>) {
        self.requests.set(id, part, PartState::Complete(reply));
        if !self.unconfirmed.contains(&id) {
            self.finish_if_complete(id);
        }
    }

    fn finish_if_complete(&mut self, id: u64) {
        let Some(mut replies) = self.requests.replies(id) else {
            return;
        };
        let Some(request) = self.requests.get(id) else {
            return;
        };
        let answer = match (&request.plan, replies.len()) {
            (_, 1) => replies.swap_remove(0).ok_or(RouteError::Unknown),
            (Some(plan), count) => {
                if plan.command.name == "randomkey" {
                    // The merge takes the first non-null reply, so rotate at random to favour no node.
                    replies.rotate_left(self.random.below(count as u64) as usize);
                }
                merge(plan, replies).map_err(RouteError::Merge)
            }
            (None, _) => Err(RouteError::Unknown),
        };
        self.finish(id, answer);
    }

    fn finish(&mut self, request: u64, reply: Result<Value, RouteError>) {
        if self.requests.remove(request).is_some() && !self.learning.consume_reply(request, &reply) {
            self.outputs.push_back(RouterOutput::Done { request, reply });
        }
    }
}

impl Flight {
    /// Creates a send of one command that expects one reply.
    fn new(request: u64, part: usize, node: Address, now: u64) -> Self {
        Self {
            request,
            part,
            node,
            skip: 0,
            wanted: 1,
            replies: Vec::new(),
            sent_at: Added(now),
            waits: Added(Waits::No),
            abandoned: Added(false),
        }
    }
}

/// Rejects a command that would change the state of a shared connection.
fn check<A: AsRef<[u8]>>(argv: &[A]) -> Result<(), RouteError> {
    match instead_of(argv) {
        Some((name, instead)) => Err(RouteError::ChangesConnection {
            command: name.replace('|', " ").to_ascii_uppercase(),
            instead,
        }),
        None => Ok(()),
    }
}

fn owned<A: AsRef<[u8]>>(argv: &[A]) -> Vec<Vec<u8>> {
    argv.iter().map(|argument| argument.as_ref().to_vec()).collect()
}
