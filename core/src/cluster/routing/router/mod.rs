//! The client of a cluster as a machine: commands in, sends and refreshes out, replies in, answers out.

mod config;
#[cfg(feature = "client")]
mod for_client;
mod giving_up;
mod learning;
mod output;
mod request;
mod scan;
mod silence;
mod zones;

use alloc::collections::{BTreeMap, VecDeque};
use alloc::vec::Vec;

pub use config::RouterConfig;
use learning::Learning;
pub use output::{RouteError, RouterOutput};
use request::{Part, PartState, Request, Requests};
#[cfg(feature = "client")]
pub(crate) use scan::{cursor as scan_cursor, restart_cursor as scan_restart_cursor};
use silence::Nodes;
use zones::Zones;

use super::merge::merge;
use super::plan::{PlanError, Scope, plan_for_slot};
use super::read::{ReadPolicy, ReadRouter};
use crate::added::Added;
use crate::cluster::address::Address;
use crate::cluster::command::{CommandInfo, KeysError, Waits, instead_of, keys_of, waits_of};
use crate::cluster::map::{Health, NodeRole, SlotMap};
use crate::cluster::redirect::Redirect;
use crate::cluster::{SLOTS, key_slot};
use crate::hash::{self, pinned};
use crate::random::Random;
use crate::resp::{Value, encode_command};

/// The request of a send whose replies nobody waits for. They are numbered from 1.
const NOBODY: u64 = 0;

/// A send that is under way.
#[pinned("Flight request part node skip wanted replies sent_at waits given_up")]
#[derive(Clone, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
struct Flight {
    request: u64,
    part: usize,
    node: Address,
    /// Replies to `ASKING`, which nobody wants.
    skip: u32,
    wanted: u32,
    replies: Vec<Value>,
    sent_at: Added<u64>,
    waits: Added<Waits>,
    /// Its connection is to be closed. Replies may still come.
    given_up: Added<bool>,
}

/// The client of a cluster, without its sockets: it knows where commands go, follows redirects, tries again and asks for maps.
///
/// # Contract
/// Give it commands (1), do what [`poll`](Self::poll) says (2), and tell it what came of it (3). Call [`tick`](Self::tick) at
/// [`next_tick_ms`](Self::next_tick_ms). Times are milliseconds of any clock that does not go back.
///
/// Connections are shared: any number of commands is under way on one. What would change it for all ([`RouteError::ChangesConnection`]) is
/// refused, and what holds it up ([`is_blocking`](Self::is_blocking)) wants one of its own.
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
#[pinned(
    "Router config map has_map reads random requests flights next avoided refreshing refreshed stale outputs nodes
     answer_timeout_ms learning zones"
)]
#[derive(Clone, Debug)]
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
    /// Nodes that could not be reached, and until when they are passed over.
    avoided: BTreeMap<Address, u64>,
    /// Whether somebody is being asked for the map.
    refreshing: bool,
    /// When it was asked for last.
    refreshed: Option<u64>,
    /// Whether a new map is wanted as soon as it may be asked for.
    stale: bool,
    outputs: VecDeque<RouterOutput>,
    nodes: Added<Nodes>,
    /// How long a node that owes replies may be silent; 0 is for ever, as it was before there was such a thing.
    answer_timeout_ms: Added<u64>,
    learning: Added<Learning>,
    zones: Added<Zones>,
}

/// What [`Router::set_answer_timeout_ms`] is unless it is said.
const ANSWER_TIMEOUT: u64 = 10_000;

impl Router {
    /// A router that knows nothing but its seeds.
    ///
    /// # Errors
    /// [`RouteError::NoSeeds`].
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
            config,
        })
    }

    // ---- inputs

    /// Takes a command, and gives the number that its [`RouterOutput::Done`] will have.
    ///
    /// # Errors
    /// [`RouteError::Plan`] for one that no map can make right: unknown, of a wrong number of arguments, or of several slots.
    /// [`RouteError::ChangesConnection`] for one that changes the connection that it goes over, as `MULTI` and `SUBSCRIBE` do.
    ///
    /// `SCAN` goes through the whole cluster, node after node: begin with the cursor 0, go on with that of each reply, and end when that is 0.
    /// Keys whose slots move meanwhile may be missed.
    pub fn submit<A: AsRef<[u8]>>(&mut self, argv: &[A], now: u64) -> Result<u64, RouteError> {
        let request = self.request_for(argv)?;
        self.take(request, now)
    }

    fn request_for<A: AsRef<[u8]>>(&self, argv: &[A]) -> Result<Request, RouteError> {
        check(argv)?;
        if !self.has_map {
            // Its plan will be made later; what is wrong with it is told now.
            match keys_of(argv) {
                Err(KeysError::UnknownCommand) if self.learning.is_on && !argv.is_empty() => {}
                keys => _ = keys.map_err(PlanError::Keys)?,
            }
        }
        let info = CommandInfo::find(argv);
        Ok(
            match info.is_some_and(|info| info.name == "scan" && info.takes(argv.len())) {
                true => scan::request(owned(argv)),
                false => Request::new(
                    alloc::vec![owned(argv)],
                    info.is_some_and(CommandInfo::is_readonly),
                    None,
                ),
            },
        )
    }

    /// Takes a command that goes to whoever serves `slot`, whatever it is: one of a module, or of a later version than the table of
    /// commands, which [`submit`](Self::submit) refuses. It is taken for one that writes.
    ///
    /// # Errors
    /// [`RouteError::UnknownSlot`], [`RouteError::ChangesConnection`]; [`RouteError::Plan`] for a command without a name.
    pub fn submit_to_slot<A: AsRef<[u8]>>(&mut self, argv: &[A], slot: u16, now: u64) -> Result<u64, RouteError> {
        if slot >= SLOTS {
            return Err(RouteError::UnknownSlot(slot));
        }
        if argv.is_empty() {
            return Err(PlanError::Keys(KeysError::UnknownCommand).into());
        }
        check(argv)?;
        self.take(Request::new(alloc::vec![owned(argv)], false, Some(slot)), now)
    }

    /// Takes the commands of a transaction, without `MULTI` and `EXEC`, whose keys must be of one slot. The reply is that of `EXEC`.
    /// If the slot moved, all of it is sent again; while the slot is on its way (`ASK`), behind one `ASKING`, which the server keeps up
    /// until `EXEC`. If some of its keys are here and some there, `EXEC` says `TRYAGAIN`, and nothing of it was done.
    ///
    /// # Errors
    /// As [`submit`](Self::submit).
    pub fn submit_transaction<A: AsRef<[u8]>>(&mut self, commands: &[Vec<A>], now: u64) -> Result<u64, RouteError> {
        let mut slot = None;
        for argv in commands {
            check(argv)?;
            let name = CommandInfo::find(argv).map_or("", |info| info.name);
            let keys = match keys_of(argv) {
                Err(KeysError::UnknownCommand) if self.learning.is_on && !argv.is_empty() => {
                    self.learning.keys_of(argv)
                }
                keys => keys.map_err(PlanError::Keys)?,
            };
            for key in keys {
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
        self.take(Request::new(all.collect(), false, slot), now)
    }

    fn take(&mut self, taken: Request, now: u64) -> Result<u64, RouteError> {
        let request = self.next;
        self.next += 1;
        self.requests.insert(request, taken);
        if !self.has_map {
            self.want_map(now);
            return Ok(request);
        }
        match self.begin(request, now) {
            // The map may be behind; a new one will tell.
            Err(PlanError::SlotUnserved { .. } | PlanError::NoNodes) => {
                self.want_map(now);
                Ok(request)
            }
            Err(error) => {
                // As if it had never come.
                self.requests.remove(request);
                self.next = request;
                Err(error.into())
            }
            Ok(()) => Ok(request),
        }
    }

    /// Gives a request a deadline, in place of any that it had. What is not served by then ends with [`RouteError::TimedOut`], and nothing of it
    /// was done, unless [`retry_writes`](RouterConfig::retry_writes) let it be tried again; a write that is under way then ends as if its
    /// connection were lost.
    ///
    /// # Errors
    /// [`RouteError::UnknownRequest`] for one that is over.
    pub fn deadline(&mut self, request: u64, at: u64) -> Result<(), RouteError> {
        match self.requests.set_deadline(request, at) {
            true => Ok(()),
            false => Err(RouteError::UnknownRequest(request)),
        }
    }

    /// Nobody waits for a request any more. What was not sent yet never is, and there is no [`RouterOutput::Done`].
    ///
    /// # Errors
    /// [`RouteError::UnknownRequest`] for one that is over.
    pub fn cancel(&mut self, request: u64) -> Result<(), RouteError> {
        let cancelled = self.requests.remove(request);
        let cancelled = cancelled.ok_or(RouteError::UnknownRequest(request))?;
        for send in cancelled.parts.iter().filter_map(Part::under_way) {
            self.abandon(send);
        }
        Ok(())
    }

    /// Takes a reply to a send. Replies to one send come in order.
    ///
    /// # Errors
    /// [`RouteError::UnknownSend`].
    pub fn reply(&mut self, id: u64, reply: Value, now: u64) -> Result<(), RouteError> {
        let flight = self.flights.get_mut(&id).ok_or(RouteError::UnknownSend(id))?;
        // Who waited on a connection of its own says nothing of the others.
        if !flight.waits.is_alone() {
            self.nodes.heard(&flight.node, now);
        }
        if flight.skip > 0 {
            flight.skip -= 1;
            return Ok(());
        }
        flight.replies.push(reply);
        if (flight.replies.len() as u64) < u64::from(flight.wanted) {
            return Ok(());
        }
        if let Some(flight) = self.flights.remove(&id).filter(|flight| !flight.given_up.0) {
            self.avoided.remove(&flight.node);
            if let (NOBODY, Some(reply)) = (flight.request, flight.replies.last()) {
                self.learn_zone(&flight.node, reply);
            }
            self.settle(id, flight, now);
            self.go_on(now);
        }
        Ok(())
    }

    /// A reply to a send came that is no error. If its request waits for nothing else, it is over, and this is its number: there will be no
    /// [`RouterOutput::Done`], and what was replied need not become a [`Value`]. Otherwise hand it to [`reply`](Self::reply).
    pub fn answered(&mut self, id: u64, now: u64) -> Option<u64> {
        let flight = self.flights.get(&id)?;
        if (flight.skip, flight.wanted, flight.given_up.0) != (0, 1, false) {
            return None;
        }
        let number = flight.request;
        let request = self.requests.get(number)?;
        if request.parts.len() != 1 || *request.scan || self.learning.is_asking(number) {
            return None;
        }
        let flight = self.flights.remove(&id)?;
        if !flight.waits.is_alone() {
            self.nodes.heard(&flight.node, now);
        }
        if !self.avoided.is_empty() {
            self.avoided.remove(&flight.node);
        }
        self.requests.remove(number);
        Some(number)
    }

    /// Asks for a new map as soon as it may be asked for: somebody was told that a slot is elsewhere.
    pub fn refresh(&mut self, now: u64) {
        self.want_map(now);
    }

    /// The send's connection could not be made, or was lost before all replies came. `sent` says whether any of its bytes may have
    /// reached the node.
    ///
    /// # Errors
    /// [`RouteError::UnknownSend`].
    pub fn lost(&mut self, id: u64, sent: bool, now: u64) -> Result<(), RouteError> {
        let flight = self.flights.remove(&id).ok_or(RouteError::UnknownSend(id))?;
        self.nodes.lost(&flight.node, id);
        if !flight.given_up.0 {
            self.avoid(&flight.node, now);
            self.want_map(now);
            self.unanswered(flight.request, flight.part, sent, now);
            self.go_on(now);
        }
        Ok(())
    }

    /// Takes a new map.
    pub fn topology(&mut self, mut map: SlotMap, now: u64) {
        self.refreshing = false;
        self.stale = false;
        self.zones.fill(&mut map);
        let changes = map.diff(&self.map);
        self.map = map;
        self.has_map = true;
        if !changes.is_empty() {
            self.outputs.push_back(RouterOutput::Changed(changes));
            self.ask_for_zones(now);
        }
        self.begin_unplanned(now);
        for (request, part) in self.requests.waiting_for_map() {
            self.send_again(request, part, now);
        }
        self.leave_hanging(now);
    }

    /// Nobody gave a map. It is asked for again after a while; what waits for it is told when it has waited too often.
    pub fn topology_failed(&mut self, now: u64) {
        self.refreshing = false;
        self.stale = true;
        self.refreshed = Some(now);
        for (request, part) in self.requests.waiting_for_map() {
            self.wait_for_map(request, part, now);
        }
        for request in self.requests.unplanned() {
            self.finish(request, Err(PlanError::NoNodes.into()));
        }
        // Without a map there is nobody left who waits for one.
        self.stale = self.has_map;
    }

    /// The clock reads `now`.
    pub fn tick(&mut self, now: u64) {
        self.avoided.retain(|_, until| *until > now);
        self.look_for_silence(now);
        self.expire(now);
        if self.stale {
            self.want_map(now);
        }
        for (request, part) in self.requests.due(now) {
            self.send_again(request, part, now);
        }
        self.go_on(now);
    }

    /// Sets how long a node that owes replies may be silent. Then it counts as hanging: its reads go elsewhere, the outcome of its writes is unknown, and
    /// what comes after them waits until it answers or another takes its place. A command that waits by itself, as `BLPOP` does, has its own time on top.
    /// 0 for as long as it likes. Default 10,000.
    pub fn set_answer_timeout_ms(&mut self, milliseconds: u64) {
        self.answer_timeout_ms.0 = milliseconds;
    }

    /// Takes in how long a node took to answer, for [`ReadPolicy::LowestLatency`].
    pub fn measured(&mut self, node: &Address, microseconds: u64) {
        if let Some(node) = self.map.find_address(node).and_then(|place| self.map.node(place)) {
            self.reads.measured(&node.name(), microseconds);
        }
    }

    // ---- outputs and questions

    /// The next thing to do.
    pub fn poll(&mut self) -> Option<RouterOutput> {
        self.outputs.pop_front()
    }

    /// Whether a send waits for something that others do, as `BLPOP` and `XREAD BLOCK` may, and so wants a connection of its own: on one that is
    /// shared, everybody would wait with it. `WAIT` is about what was written over the same connection, and wants none.
    pub fn is_blocking(&self, send: u64) -> bool {
        self.flights.get(&send).is_some_and(|flight| flight.waits.is_alone())
    }

    /// When [`tick`](Self::tick) has something to do, if nothing else comes before.
    pub fn next_tick_ms(&self) -> Option<u64> {
        let every = self.config.refresh_every_ms;
        let refresh = self.refreshed.map_or(0, |at| at.saturating_add(every));
        let refresh = (self.stale && !self.refreshing).then_some(refresh);
        let is_watched = *self.answer_timeout_ms > 0 && !self.flights.is_empty();
        let silence = self.nodes.look_at().filter(|_| is_watched);
        self.requests.next_due().into_iter().chain(refresh).chain(silence).min()
    }

    /// The map, as far as it is known.
    pub fn map(&self) -> &SlotMap {
        &self.map
    }

    /// How many requests are not over.
    pub fn pending(&self) -> usize {
        self.requests.len()
    }

    /// A hash of everything that it knows, the same on every platform and in every language.
    pub fn state_hash(&self) -> u64 {
        hash::of_text(self)
    }

    // ---- what happens inside

    /// A new map is wanted, now if it may be asked for.
    fn want_map(&mut self, now: u64) {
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
        let known = self.map.nodes().iter().filter(|node| node.health == Health::Online);
        let known = known.filter_map(|node| node.address.clone());
        let mut nodes: Vec<Address> = Vec::new();
        for address in known.chain(self.config.seeds.iter().cloned()) {
            if !nodes.contains(&address) {
                nodes.push(address);
            }
        }
        // Whoever could be reached comes first, so that a dead seed does not hold everybody up.
        let avoided = &self.avoided;
        nodes.sort_by_key(|node| avoided.contains_key(node));
        self.outputs.push_back(RouterOutput::Refresh { nodes });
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
            None => match self.plan_or_ask(id, now)? {
                Some(planned) => planned,
                None => return Ok(()),
            },
        };
        let Some(request) = self.requests.get(id) else {
            return Ok(());
        };
        let address = |place: u16| self.map.node(place).and_then(|node| node.address.clone());
        let whole = request.commands.len() > 1;
        let parts = planned.parts.iter().take(if whole { 1 } else { usize::MAX });
        let parts: Vec<Part> = parts
            .map(|part| Part::new(part.arguments.clone(), part.slot, address(part.node)))
            .collect();
        let nodes: Vec<Option<Address>> = parts.iter().map(|part| part.node.clone()).collect();
        self.requests.planned(id, planned, parts);
        for (part, node) in nodes.into_iter().enumerate() {
            match node {
                Some(node) if !self.is_avoided(&node) => self.send(id, part, node, false, now),
                _ => self.send_again(id, part, now),
            }
        }
        Ok(())
    }

    /// A node could not be reached, or does not answer.
    fn avoid(&mut self, node: &Address, now: u64) {
        let until = now.saturating_add(self.config.avoid_for_ms);
        self.avoided.insert(node.clone(), until);
    }

    fn is_avoided(&self, node: &Address) -> bool {
        self.avoided.contains_key(node) || self.nodes.is_silent(node)
    }

    /// Nobody answered a part. What may have been done already is not done twice.
    fn unanswered(&mut self, id: u64, part: usize, sent: bool, now: u64) {
        let Some(request) = self.requests.get(id) else {
            return;
        };
        if sent && !request.readonly && !self.config.retry_writes {
            return match request.parts.len() {
                1 => self.finish(id, Err(RouteError::Unknown)),
                _ => self.over(id, part, None),
            };
        }
        self.again_later(id, part, None, now);
    }

    /// Sends a part to a node. If that hangs, the part waits until it answers, or the map has another in its place.
    fn send(&mut self, id: u64, part: usize, node: Address, asking: bool, now: u64) {
        if self.nodes.is_silent(&node) {
            self.want_map(now);
            return self.again_later(id, part, None, now);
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
            encode_command(&[b"ASKING"], &mut bytes);
        }
        let (mut wanted, mut waits) = (0, Waits::No);
        for argv in &request.commands {
            let argv: Vec<&[u8]> = match transaction {
                true => argv.iter().map(Vec::as_slice).collect(),
                false => {
                    let argument = |place: &u32| argv.get(*place as usize).map(Vec::as_slice);
                    state.arguments.iter().filter_map(argument).collect()
                }
            };
            encode_command(&argv, &mut bytes);
            wanted += 1;
            // In a transaction nothing waits.
            if !transaction {
                waits = waits_of(&argv);
            }
        }
        let readonly = request.readonly && self.role(&node, state.slot) == Some(NodeRole::Replica);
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
        self.fly(send, flight, bytes, readonly);
    }

    fn fly(&mut self, id: u64, flight: Flight, bytes: Vec<u8>, readonly: bool) {
        if let (Some(waits), patience @ 1..) = (flight.waits.most(), *self.answer_timeout_ms) {
            let until = flight.sent_at.saturating_add(patience).saturating_add(waits);
            self.nodes.owes_until(until);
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

    /// What the node at an address is. Who serves the slot is meant nearly always, and need not be looked for.
    fn role(&self, address: &Address, slot: Option<u16>) -> Option<NodeRole> {
        let owner = slot.and_then(|slot| self.map.node_for_slot(slot));
        let owner = owner.filter(|node| node.address.as_ref() == Some(address));
        let node = owner.or_else(|| self.map.node(self.map.find_address(address)?));
        node.map(|node| node.role)
    }

    /// Sends a part where the map says now. If it says nothing, the part waits for another map.
    fn send_again(&mut self, id: u64, part: usize, now: u64) {
        let Some(request) = self.requests.get(id) else {
            return;
        };
        // The cursor of a scan is of one node.
        let readonly = request.readonly && !*request.scan && !*request.primary_only;
        let Some(state) = request.parts.get(part) else {
            return;
        };
        let Some(slot) = state.slot else {
            let any = request.plan.as_ref().is_some_and(|plan| plan.scope == Scope::AnyNode);
            let meant = state.node.clone();
            // Who needs nobody in particular goes to somebody who is there.
            let other = || {
                let primaries = self
                    .map
                    .shards()
                    .iter()
                    .filter_map(|shard| self.map.node(shard.primary?));
                let mut there = primaries.filter_map(|node| node.address.clone());
                there.find(|address| !self.is_avoided(address))
            };
            match (if any { other() } else { None }).or(meant) {
                Some(address) => self.send(id, part, address, false, now),
                None => self.wait_for_map(id, part, now),
            }
            return;
        };
        let is_avoided = |router: &Self, place: u16| {
            let address = router.map.node(place).and_then(|node| node.address.as_ref());
            address.is_some_and(|address| router.is_avoided(address))
        };
        let shard = self.map.shard_for_slot(slot).cloned();
        let node = shard.and_then(|mut shard| match readonly {
            true => {
                shard.replicas.retain(|place| !is_avoided(self, *place));
                let chosen = self.reads.choose(&self.map, &shard)?;
                match is_avoided(self, chosen) && self.config.reads != ReadPolicy::Primary {
                    // The primary is the one that is gone; a replica may know.
                    true => shard.replicas.first().copied().or(Some(chosen)),
                    false => Some(chosen),
                }
            }
            false => shard.primary,
        });
        match node
            .and_then(|place| self.map.node(place))
            .and_then(|node| node.address.clone())
        {
            Some(address) => self.send(id, part, address, false, now),
            None => self.wait_for_map(id, part, now),
        }
    }

    /// A part that no map has helped waits for another, as often as anything is tried again.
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
        self.want_map(now);
    }

    /// All replies to a send are there.
    fn settle(&mut self, id: u64, mut flight: Flight, now: u64) {
        let redirect = flight.replies.iter().find_map(redirect_of);
        // Of a transaction only what the queueing said matters: errors of single commands are in the reply of `EXEC`.
        let Some(reply) = flight.replies.pop() else { return };
        let (request, part) = (flight.request, flight.part);
        let Some(redirect) = redirect.map(|redirect| redirect.seen_at(&flight.node)) else {
            return self.over(request, part, Some(reply));
        };
        match redirect {
            Redirect::Moved { slot, address } => {
                // Of all that were under way when a slot moved, the first says something new.
                let serves = self.map.node_for_slot(slot).and_then(|node| node.address.as_ref());
                if serves != Some(&address) {
                    let before = self.map.clone();
                    self.map.apply_moved(slot, &address);
                    self.outputs.push_back(RouterOutput::Changed(self.map.diff(&before)));
                }
                self.want_map(now);
                match address == flight.node {
                    // An address is no server: another stands behind it now.
                    true => self.reconnect(id, &address),
                    false => return self.redirect(request, part, address, false, now),
                }
                self.again_later(request, part, Some(reply), now);
            }
            Redirect::Ask { address, .. } => self.redirect(request, part, address, true, now),
            Redirect::Redirect { address } => {
                self.want_map(now);
                self.redirect(request, part, address, false, now);
            }
            Redirect::CrossSlot => self.over(request, part, Some(reply)),
            // `WAIT` is about the writes of the connection that is gone now: elsewhere it would be about none.
            Redirect::Unblocked if !flight.waits.is_alone() => self.over(request, part, Some(reply)),
            // Nothing was done, and elsewhere or later it can be.
            _ => {
                if redirect != Redirect::TryAgain {
                    self.want_map(now);
                }
                if redirect == Redirect::ReadOnly {
                    self.reconnect(id, &flight.node);
                }
                if redirect.is_of_no_reader() {
                    // Another node will do for a read; it is this one that has to be waited for otherwise.
                    let until = now.saturating_add(self.config.max_backoff_ms);
                    self.avoided.insert(flight.node, until);
                }
                self.again_later(request, part, Some(reply), now);
            }
        }
    }

    /// The connection of a send leads to a server that cannot be meant.
    fn reconnect(&mut self, send: u64, node: &Address) {
        if self.nodes.renew(node, send, self.next) {
            self.outputs.push_back(RouterOutput::Reconnect { node: node.clone() });
        }
    }

    fn redirect(&mut self, request: u64, part: usize, address: Address, asking: bool, now: u64) {
        let limit = self.config.max_redirects;
        let Some(state) = self.requests.part_mut(request, part) else {
            return;
        };
        state.redirects += 1;
        let times = state.redirects;
        match times > limit {
            true => self.finish(request, Err(RouteError::TooManyRedirects(limit))),
            false => self.send(request, part, address, asking, now),
        }
    }

    /// Exponential backoff with jitter: between half of the wait and all of it.
    fn again_later(&mut self, request: u64, part: usize, last: Option<Value>, now: u64) {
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
        let most = self.config.max_backoff_ms.max(1);
        let wait = self
            .config
            .backoff_ms
            .saturating_mul(1 << retries.min(32))
            .clamp(1, most);
        let wait = wait - wait / 2 + self.random.below(wait / 2 + 1);
        // What failed together is sent again together, or the jitter would shuffle a pipeline.
        let at = self
            .requests
            .due_after(retries + 1, now)
            .unwrap_or(now.saturating_add(wait));
        self.requests.set(request, part, PartState::Waiting(at));
    }

    fn over(&mut self, id: u64, part: usize, reply: Option<Value>) {
        self.requests.set(id, part, PartState::Over(reply));
        let Some(mut replies) = self.requests.replies(id) else {
            return;
        };
        let Some(request) = self.requests.get(id) else {
            return;
        };
        let answer = match (&request.plan, replies.len()) {
            (_, 1) => match (replies.swap_remove(0), request.parts.first().and_then(|part| part.slot)) {
                (Some(reply), Some(slot)) if *request.scan => Ok(scan::reply(reply, slot, &self.map)),
                (reply, _) => reply.ok_or(RouteError::Unknown),
            },
            (Some(plan), count) => {
                if plan.command.name == "randomkey" {
                    // The first that is something is taken, and no node comes first.
                    replies.rotate_left(self.random.below(count as u64) as usize);
                }
                merge(plan, replies).map_err(RouteError::Merge)
            }
            (None, _) => Err(RouteError::Unknown),
        };
        self.finish(id, answer);
    }

    fn finish(&mut self, request: u64, reply: Result<Value, RouteError>) {
        if self.requests.remove(request).is_some() && !self.learning.take(request, &reply) {
            self.outputs.push_back(RouterOutput::Done { request, reply });
        }
    }
}

impl Flight {
    /// One command, to which one reply comes.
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
            given_up: Added(false),
        }
    }
}

/// What changes the connection that it goes over would change it for all.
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

fn redirect_of(reply: &Value) -> Option<Redirect> {
    match reply {
        Value::SimpleError(error) | Value::BulkError(error) => Redirect::parse(error),
        _ => None,
    }
}
