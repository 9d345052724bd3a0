//! A cluster: each node has a line of its own, and what goes over them is the router's to say.

use alloc::collections::{BTreeMap, BTreeSet, VecDeque};
use alloc::string::String;
use alloc::vec::Vec;

use super::config::{Config, Servers};
use super::error::Error;
use super::line::{Line, Owed, Purpose, State};
use super::machine::{Client, Told};
use super::reading::Looked;
use crate::cluster::{Address, PlanError, RouteError, Router, RouterConfig, RouterOutput, SlotMap};
use crate::resp::encode_command;

/// In place of the number of a send: the question for the map.
const MAP: u64 = u64::MAX;

/// How long a node may take to give the map before the next is asked.
const PATIENCE: u64 = 1_000;

#[derive(Clone, Debug)]
pub(super) struct Nodes {
    pub(super) router: Router,
    /// The lines that all share, by the node and by whether it is read from as a replica.
    lines: BTreeMap<(Address, bool), usize>,
    /// What the client calls the router's requests, and the other way around.
    ours: BTreeMap<u64, u64>,
    theirs: BTreeMap<u64, u64>,
    /// Who is asked for the map next.
    left: VecDeque<Address>,
    /// Until when somebody may answer with the map.
    asked_until: Option<u64>,
    /// Lines that wait for the map.
    unplaced: Vec<usize>,
    /// What a node said last that does not take us, or knows no map.
    pub(super) refusal: Option<Error>,
}

impl Nodes {
    /// The nodes of a cluster, if some are known.
    pub(super) fn new(config: &Config) -> Option<Self> {
        let Servers::Cluster { seeds } = &config.servers else {
            return None;
        };
        let router = Router::new(RouterConfig {
            seeds: seeds.clone(),
            reads: config.reads.clone(),
            retry_writes: config.retry_writes,
            seed: config.seed,
            ..RouterConfig::default()
        });
        let mut router = router.ok()?;
        router.set_answer_timeout_ms(config.silence_ms);
        router.learn();
        Some(Self {
            router,
            lines: BTreeMap::new(),
            ours: BTreeMap::new(),
            theirs: BTreeMap::new(),
            left: VecDeque::new(),
            asked_until: None,
            unplaced: Vec::new(),
            refusal: None,
        })
    }

    pub(super) fn next_tick_ms(&self) -> Option<u64> {
        self.router.next_tick_ms().into_iter().chain(self.asked_until).min()
    }

    /// Somebody who answers anything, another one after each failure.
    fn anyone(&self, failures: u32) -> Option<Address> {
        let nodes = self.router.map().nodes().iter();
        let known: Vec<&Address> = nodes.filter_map(|node| node.address.as_ref()).collect();
        let chosen = known.get(failures as usize % known.len().max(1));
        chosen.map(|address| (*address).clone())
    }

    /// Why there is no map.
    fn without_map(&self, config: &Config) -> Error {
        let unreachable = || Error::Unreachable(config.servers.first().clone());
        self.refusal.clone().unwrap_or_else(unreachable)
    }

    fn forget(&mut self, request: u64) -> Option<u64> {
        let number = self.ours.remove(&request)?;
        self.theirs.remove(&number);
        Some(number)
    }
}

impl Client {
    // ---- commands

    /// Gives the router something to do. [`route_on`](Self::route_on) does what it says to that.
    pub(super) fn route(
        &mut self,
        owed: &Owed,
        now: u64,
        submit: impl FnOnce(&mut Router) -> Result<u64, RouteError>,
    ) -> Result<u64, Error> {
        self.now = now;
        let nodes = self.nodes.as_mut().ok_or(Error::NoServers)?;
        let request = submit(&mut nodes.router).map_err(Error::Cluster)?;
        if owed.deadline != u64::MAX {
            // It is under way, so that there is such a request.
            _ = nodes.router.deadline(request, owed.deadline);
        }
        nodes.ours.insert(request, owed.request);
        nodes.theirs.insert(owed.request, request);
        Ok(owed.request)
    }

    /// The same for a request that nobody waits for. Says whether there was one.
    pub(super) fn cancel_route(&mut self, number: u64) -> bool {
        let Some(nodes) = &mut self.nodes else { return false };
        let Some(request) = nodes.theirs.remove(&number) else {
            return false;
        };
        nodes.ours.remove(&request);
        _ = nodes.router.cancel(request);
        true
    }

    /// Connects a line. If it is not the router's, a session leads to the node of its first key, and subscriptions to anybody; who there is, the map tells.
    pub(super) fn dial_node(&mut self, place: usize) {
        let Some(nodes) = &mut self.nodes else { return };
        let line = &mut self.lines[place];
        // Where a channel of a slot is listened to was said by the map, or by a node that knows better.
        let is_said = line.purpose == Purpose::Subscriptions && line.slot.is_some() && line.failures == 0;
        if !is_said && !matches!(line.purpose, Purpose::Node { .. }) {
            let owner = line.slot.and_then(|slot| nodes.router.map().node_for_slot(slot));
            let owner = owner.and_then(|node| node.address.clone());
            let Some(address) = owner.or_else(|| nodes.anyone(line.failures)) else {
                line.state = State::Looking;
                nodes.unplaced.push(place);
                nodes.router.refresh(self.now);
                return self.route_on();
            };
            line.address = address;
        }
        self.dial(place);
    }

    // ---- what the router says

    pub(super) fn route_tick(&mut self) {
        let now = self.now;
        let Some(nodes) = &mut self.nodes else { return };
        nodes.router.tick(now);
        if nodes.asked_until.is_some_and(|until| until <= now) {
            self.ask_next();
        }
        self.route_on();
    }

    /// Does what the router says.
    pub(super) fn route_on(&mut self) {
        while let Some(nodes) = &mut self.nodes
            && let Some(output) = nodes.router.poll()
        {
            match output {
                RouterOutput::Refresh { nodes: known } => {
                    nodes.left = known.into();
                    self.ask_next();
                }
                RouterOutput::Send {
                    id,
                    node,
                    bytes,
                    replies,
                    readonly,
                } => {
                    let is_alone = nodes.router.is_blocking(id);
                    let place = self.line_to(node, readonly, is_alone);
                    let owed = Owed {
                        request: id,
                        skip: replies.saturating_sub(1),
                        ..Owed::nobodys()
                    };
                    self.push(place, owed, self.now, |wire| wire.extend_from_slice(&bytes));
                }
                RouterOutput::Done { request, reply } => {
                    let Some(number) = nodes.forget(request) else { continue };
                    self.told.push_back(match reply {
                        Ok(reply) => Told::reply(number, &reply),
                        Err(RouteError::Plan(PlanError::NoNodes)) => {
                            Told::Failed(number, nodes.without_map(&self.config))
                        }
                        Err(error) => Told::Failed(number, Error::Cluster(error)),
                    });
                }
                RouterOutput::Reconnect { node } => self.leave(&node),
                RouterOutput::Close { id } => {
                    let carries = |line: &Line| {
                        matches!(line.purpose, Purpose::Node { .. }) && line.owed.iter().any(|owed| owed.request == id)
                    };
                    if let Some(place) = self.lines.iter().position(carries) {
                        self.hang_up(place);
                    }
                }
                RouterOutput::Changed(_) => {}
            }
        }
    }

    /// Closes the router's connections to a node, as soon as it owes nothing more.
    fn leave(&mut self, node: &Address) {
        for place in 0..self.lines.len() {
            let line = &self.lines[place];
            if matches!(line.purpose, Purpose::Node { .. }) && line.address == *node {
                self.go(place);
            }
        }
    }

    fn line_to(&mut self, node: Address, is_reader: bool, is_alone: bool) -> usize {
        let known = match is_alone {
            true => self.lines.iter().position(|line| {
                let is_free = line.owed.is_empty() && line.state != State::Leaving;
                is_free && line.purpose == Purpose::Node { is_alone } && line.address == node
            }),
            false => {
                let nodes = self.nodes.as_ref();
                nodes.and_then(|nodes| nodes.lines.get(&(node.clone(), is_reader)).copied())
            }
        };
        if let Some(place) = known {
            return place;
        }
        let place = self.line(Purpose::Node { is_alone }, node.clone());
        // One that is alone may serve writes later.
        self.lines[place].greeting.is_reader = is_reader && !is_alone;
        if let Some(nodes) = self.nodes.as_mut().filter(|_| !is_alone) {
            nodes.lines.insert((node, is_reader), place);
        }
        place
    }

    // ---- the map

    /// Asks the next node for the map. Who was asked before may still answer.
    fn ask_next(&mut self) {
        let now = self.now;
        let Some(nodes) = &mut self.nodes else { return };
        let Some(node) = nodes.left.pop_front() else {
            nodes.asked_until = None;
            nodes.router.topology_failed(now);
            let error = nodes.without_map(&self.config);
            for place in core::mem::take(&mut nodes.unplaced) {
                self.lines[place].state = State::Down { until: now };
                self.end(place, &error);
            }
            return;
        };
        let patience = match nodes.left.is_empty() {
            true => self.config.connect_timeout_ms.max(PATIENCE),
            false => PATIENCE,
        };
        nodes.asked_until = Some(now.saturating_add(patience));
        let place = self.line_to(node, false, false);
        let owed = Owed {
            request: MAP,
            ..Owed::nobodys()
        };
        self.push(place, owed, now, |wire| encode_command(&[b"CLUSTER", b"SLOTS"], wire));
    }

    /// A node gave what should be the map.
    fn take_map(&mut self, place: usize) {
        let now = self.now;
        let line = &self.lines[place];
        let Some(reply) = line.decoder.last().next() else {
            return;
        };
        let map = SlotMap::from_slots(reply, &line.address).ok();
        let message = reply
            .as_bytes()
            .filter(|_| reply.is_error())
            .map(String::from_utf8_lossy);
        let refusal = message.map(|message| Error::Refused {
            address: line.address.clone(),
            message: message.into_owned(),
        });
        let Some(nodes) = &mut self.nodes else { return };
        match map.filter(|map| !map.nodes().is_empty()) {
            Some(map) => {
                nodes.asked_until = None;
                nodes.left.clear();
                nodes.refusal = None;
                let before = addresses(nodes.router.map());
                nodes.router.topology(map, now);
                let gone = &before - &addresses(nodes.router.map());
                for place in core::mem::take(&mut nodes.unplaced) {
                    self.lines[place].state = State::Down { until: now };
                    self.open(place);
                }
                gone.iter().for_each(|node| self.leave(node));
            }
            None => {
                nodes.refusal = refusal.or(nodes.refusal.take());
                self.ask_next();
            }
        }
    }

    // ---- connections

    /// A node replied to what the router sent.
    pub(super) fn node_replied(&mut self, place: usize) -> Looked {
        let now = self.now;
        let line = &mut self.lines[place];
        let Some(first) = line.owed.front().copied() else {
            return Looked::Again;
        };
        if line.skipped < first.skip {
            line.skipped += 1;
        } else {
            line.settle();
        }
        if first.request == MAP {
            self.take_map(place);
            self.route_on();
            return Looked::Again;
        }
        let Some(reply) = self.lines[place].decoder.last().next() else {
            return Looked::Again;
        };
        let Some(nodes) = &mut self.nodes else {
            return Looked::Again;
        };
        if !reply.is_error()
            && let Some(request) = nodes.router.answered(first.request, now)
        {
            return nodes.forget(request).map_or(Looked::Again, Looked::Reply);
        }
        // A send that was given up is none of the router's any more.
        _ = nodes.router.reply(first.request, reply.to_value(), now);
        self.route_on();
        Looked::Again
    }

    /// The connection to a node is gone, and the router says what becomes of what was under way.
    pub(super) fn node_lost(&mut self, place: usize) {
        let now = self.now;
        let line = &mut self.lines[place];
        line.state = State::Down { until: now };
        let mut is_map = false;
        for (owed, sent) in line.lose(|_, _| false) {
            match (owed.request, &mut self.nodes) {
                (MAP, _) => is_map = true,
                (send, Some(nodes)) => _ = nodes.router.lost(send, sent, now),
                _ => {}
            }
        }
        if is_map {
            self.ask_next();
        }
        self.route_on();
    }
}

fn addresses(map: &SlotMap) -> BTreeSet<Address> {
    map.nodes().iter().filter_map(|node| node.address.clone()).collect()
}
