//! The simulated network: messages in flight, and the faults that affect them.
//!
//! A message is either a datagram or part of a connection, as with TCP. The messages of a connection arrive in order
//! and exactly once, and are never lost while both ends are up. On a cut link they wait until it is restored.
//!
//! Every message consumes the same number of random draws whatever the settings, so that changing a setting disturbs
//! the run as little as possible.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

use super::config::Config;
use super::message_kind::MessageKind;
use super::random::Random;
use super::sequence_map::SequenceMap;
use super::time::{Time, print_time};
use crate::kinds::Payload;

/// The sender or receiver of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Address {
    /// A machine, numbered from 1.
    Node(u64),
    /// A client, numbered from 1.
    Client(u64),
}

/// The address that all guests (external programs) share. It is above that of any simulated client.
pub(crate) const GUESTS: Address = Address::Client(200);

impl Address {
    /// Parses `3` as a machine and `c3` as a client.
    pub(crate) fn parse(text: &str) -> Option<Self> {
        match text.strip_prefix('c') {
            Some(client) => client.parse().ok().map(Self::Client),
            None => node_number(text).map(Self::Node),
        }
    }
}

impl fmt::Display for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Node(node) => write!(f, "{node}"),
            Self::Client(client) => write!(f, "c{client}"),
        }
    }
}

/// An allocator of connection IDs. Each endpoint that opens connections has its own range.
#[derive(Clone, Debug)]
pub(crate) struct ConnectionIds {
    /// The last ID that was allocated.
    pub(crate) last: u64,
}

impl ConnectionIds {
    pub(crate) fn of(address: Address) -> Self {
        let owner = match address {
            Address::Node(node) => node,
            Address::Client(client) => 1_000_000 + client,
        };
        Self { last: owner << 32 }
    }

    /// Returns the endpoint that opened the connection with this ID.
    pub(crate) fn owner(number: u64) -> Address {
        let owner = number >> 32;
        owner
            .checked_sub(1_000_000)
            .map_or(Address::Node(owner), Address::Client)
    }

    /// Returns an allocator with a separate range, for another component of the same endpoint.
    pub(crate) fn second_range(self) -> Self {
        Self {
            last: self.last + (1 << 31),
        }
    }

    pub(crate) fn next(&mut self) -> u64 {
        self.last += 1;
        self.last
    }
}

/// A message in flight.
#[derive(Clone, Debug)]
pub(crate) struct Flight {
    pub(crate) from: Address,
    pub(crate) to: Address,
    pub(crate) sent: Time,
    pub(crate) arrives: Time,
    /// Whether the message is held back until it is released.
    pub(crate) held: bool,
    pub(crate) payload: Payload,
    /// The adjacent messages of the same connection and direction.
    neighbours: Neighbours,
}

#[derive(Clone, Copy, Debug, Default)]
struct Neighbours {
    before: Option<u64>,
    after: Option<u64>,
}

/// A standing fault for all messages of a kind on a link.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rule {
    /// The messages are lost.
    Drop,
    /// The messages stay in flight until they are released.
    Hold,
    /// The messages are delayed by this many microseconds.
    Delay(Time),
}

impl fmt::Display for Rule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Drop => f.write_str("drop"),
            Self::Hold => f.write_str("hold"),
            Self::Delay(by) => write!(f, "delay {}", print_time(*by)),
        }
    }
}

/// The reason why a message was lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "kebab-case"))]
pub enum Loss {
    /// Random loss, from the setting `loss`.
    Chance,
    /// The link was cut.
    Cut,
    /// A rule or an action dropped the message.
    Dropped,
    /// The receiver was down.
    Down,
}

/// A selection of messages in flight: one by its number, or all of a kind between some addresses.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Selector {
    /// The message with this number.
    Number(u64),
    /// All messages that match. An empty list of addresses, or no kind, matches any.
    Matching {
        /// The kind of message.
        kind: Option<MessageKind>,
        /// The senders.
        from: Vec<Address>,
        /// The receivers.
        to: Vec<Address>,
        /// Whether to select only the match that was sent first.
        first: bool,
    },
}

impl Selector {
    fn matches(&self, id: u64, flight: &Flight) -> bool {
        match self {
            Self::Number(number) => *number == id,
            Self::Matching { kind, from, to, .. } => {
                kind.is_none_or(|kind| kind == flight.payload.kind())
                    && (from.is_empty() || from.contains(&flight.from))
                    && (to.is_empty() || to.contains(&flight.to))
            }
        }
    }
}

#[derive(Clone, Debug)]
pub(crate) struct Network {
    random: Random,
    next: u64,
    flights: SequenceMap<Flight>,
    cuts: BTreeSet<(Address, Address)>,
    slow: BTreeMap<Address, Time>,
    rules: BTreeMap<(Option<MessageKind>, Address, Address), Rule>,
    /// Whether any message was ever duplicated. If so, the refusal of one copy proves nothing about the other.
    duplicated: bool,
    /// The number of messages sent, indexed by kind.
    sent: Vec<u64>,
    /// The last message in flight for each direction of each connection. It changes with every message, which a
    /// B-tree handles faster.
    stream_tails: BTreeMap<StreamId, u64>,
}

/// One direction of a connection: twice its ID, plus one if the sender has the greater address.
type StreamId = u64;

/// The result of sending a message: the numbers of its copies in flight, or the reason why it was lost.
pub(crate) struct Sent {
    pub(crate) flights: [Option<u64>; 2],
    pub(crate) loss: Option<Loss>,
}

impl Flight {
    /// Returns whether no earlier message of its connection is still in flight.
    pub(crate) fn is_first_in_stream(&self) -> bool {
        self.neighbours.before.is_none()
    }
}

impl Network {
    pub(crate) fn new(seed: u64) -> Self {
        Self {
            random: Random::new(seed, 1),
            next: 1,
            flights: SequenceMap::new(),
            cuts: BTreeSet::new(),
            slow: BTreeMap::new(),
            rules: BTreeMap::new(),
            duplicated: false,
            sent: Vec::new(),
            stream_tails: BTreeMap::new(),
        }
    }

    /// Sends a message.
    pub(crate) fn send(&mut self, config: &Config, now: Time, from: Address, to: Address, payload: Payload) -> Sent {
        let kind = payload.kind();
        let index = usize::from(kind.0);
        if self.sent.len() <= index {
            self.sent.resize(index + 1, 0);
        }
        self.sent[index] += 1;
        let mut random = self.random.clone();
        let lost = random.chance(config.loss);
        let twice = random.chance(config.duplicates);
        let late = random.chance(config.reordering);
        let latency = config.latency + random.below(config.jitter + 1);
        let second = config.latency + random.below(config.jitter + 1);
        let delay = random.below(config.reordering_delay + 1);
        self.random = random;
        let slow = |address| self.slow.get(&address).copied().unwrap_or(0);
        let stream = payload.connection().map(|connection| stream_id(connection, from, to));
        let late = late && stream.is_none();
        let mut latency = latency + slow(from) + slow(to) + if late { delay } else { 0 };
        let mut held = false;
        let rule = self
            .rules
            .get(&(Some(kind), from, to))
            .or_else(|| self.rules.get(&(None, from, to)));
        match rule {
            // TCP keeps retransmitting for as long as the rule drops the message, which amounts to holding it.
            Some(Rule::Drop | Rule::Hold) if stream.is_some() => held = true,
            Some(Rule::Drop) => return Sent::lost(Loss::Dropped),
            Some(Rule::Hold) => held = true,
            Some(Rule::Delay(more)) => latency += more,
            None if lost && stream.is_none() => return Sent::lost(Loss::Chance),
            None => {}
        }
        if let Some(stream) = stream {
            // It must not overtake earlier messages of the connection.
            let before = self.stream_tails.insert(stream, self.next);
            let last = before.and_then(|id| self.flights.get_mut(id)).map(|flight| {
                flight.neighbours.after = Some(self.next);
                flight.arrives
            });
            let id = self.launch(Flight {
                from,
                to,
                sent: now,
                arrives: last.unwrap_or(0).max(now + latency),
                held,
                payload,
                neighbours: Neighbours { before, after: None },
            });
            return Sent {
                flights: [Some(id), None],
                loss: None,
            };
        }
        if self.is_cut(from, to) {
            return Sent::lost(Loss::Cut);
        }
        let flight = Flight {
            from,
            to,
            sent: now,
            arrives: now + latency,
            held,
            payload,
            neighbours: Neighbours::default(),
        };
        let copy = (twice && !held).then(|| Flight {
            arrives: now + latency + second,
            ..flight.clone()
        });
        let first = self.launch(flight);
        let second = copy.map(|copy| {
            self.duplicated = true;
            self.launch(copy)
        });
        Sent {
            flights: [Some(first), second],
            loss: None,
        }
    }

    fn launch(&mut self, flight: Flight) -> u64 {
        let id = self.next;
        self.next += 1;
        self.flights.push(id, flight);
        id
    }

    /// Duplicates a message in flight. Returns the number of the copy, which arrives at `arrives`.
    pub(crate) fn duplicate(&mut self, id: u64, arrives: Time) -> Option<u64> {
        let copy = Flight {
            arrives,
            held: false,
            ..self.flights.get(id)?.clone()
        };
        self.duplicated = true;
        Some(self.launch(copy))
    }

    pub(crate) fn get(&self, id: u64) -> Option<&Flight> {
        self.flights.get(id)
    }

    pub(crate) fn get_mut(&mut self, id: u64) -> Option<&mut Flight> {
        self.flights.get_mut(id)
    }

    /// Removes a message that has arrived or was lost.
    pub(crate) fn take(&mut self, id: u64) -> Option<Flight> {
        let flight = self.flights.take(id)?;
        if let Some(connection) = flight.payload.connection() {
            let Neighbours { before, after } = flight.neighbours;
            if let Some(other) = before.and_then(|id| self.flights.get_mut(id)) {
                other.neighbours.after = after;
            }
            let stream = stream_id(connection, flight.from, flight.to);
            match (before, after.and_then(|id| self.flights.get_mut(id))) {
                (_, Some(other)) => other.neighbours.before = before,
                (Some(before), None) => drop(self.stream_tails.insert(stream, before)),
                (None, None) => drop(self.stream_tails.remove(&stream)),
            }
        }
        Some(flight)
    }

    /// Returns the oldest message that remains in the connection and direction of `taken`.
    pub(crate) fn first_after(&self, taken: &Flight) -> Option<u64> {
        let Some(mut first) = taken.neighbours.before else {
            return taken.neighbours.after;
        };
        while let Some(before) = self.flights.get(first)?.neighbours.before {
            first = before;
        }
        Some(first)
    }

    /// Returns the messages of connections that are overdue and no longer blocked.
    pub(crate) fn overdue(&self, now: Time) -> Vec<u64> {
        let late = self.flights().filter_map(|(id, flight)| {
            let connection = flight.payload.connection()?;
            let late = flight.neighbours.before.is_none()
                && !flight.held
                && flight.arrives <= now
                && !self.is_cut(flight.from, flight.to);
            late.then_some((stream_id(connection, flight.from, flight.to), id))
        });
        let mut late: Vec<(StreamId, u64)> = late.collect();
        late.sort();
        late.into_iter().map(|(_, id)| id).collect()
    }

    pub(crate) fn flights(&self) -> impl Iterator<Item = (u64, &Flight)> {
        self.flights.iter()
    }

    /// Returns the numbers of the selected messages, in the order in which they were sent.
    pub(crate) fn select(&self, selector: &Selector) -> Vec<u64> {
        let selected = self.flights().filter(|(id, flight)| selector.matches(*id, flight));
        let limit = match selector {
            Selector::Matching { first: true, .. } => 1,
            _ => usize::MAX,
        };
        selected.map(|(id, _)| id).take(limit).collect()
    }

    pub(crate) fn is_cut(&self, from: Address, to: Address) -> bool {
        self.cuts.contains(&(from, to))
    }

    pub(crate) fn cut(&mut self, from: Address, to: Address) {
        self.cuts.insert((from, to));
    }

    pub(crate) fn mend(&mut self, from: Address, to: Address) {
        self.cuts.remove(&(from, to));
    }

    pub(crate) fn heal(&mut self) {
        self.cuts.clear();
    }

    pub(crate) fn cuts(&self) -> impl Iterator<Item = (Address, Address)> {
        self.cuts.iter().copied()
    }

    pub(crate) fn rules(&self) -> impl Iterator<Item = RuleView> {
        self.rules
            .iter()
            .map(|(&(kind, from, to), &rule)| RuleView { rule, kind, from, to })
    }

    pub(crate) fn slow(&self) -> impl Iterator<Item = Slow> {
        let slow = self.slow.iter().filter(|(_, by)| **by > 0);
        slow.map(|(&address, &by)| Slow { address, by })
    }

    pub(crate) fn set_slow(&mut self, address: Address, by: Time) {
        self.slow.insert(address, by);
    }

    pub(crate) fn set_rule(&mut self, kind: Option<MessageKind>, from: Address, to: Address, rule: Option<Rule>) {
        match rule {
            Some(rule) => {
                self.rules.insert((kind, from, to), rule);
            }
            None => {
                self.rules.remove(&(kind, from, to));
            }
        }
    }

    /// Removes all rules and slowdowns.
    pub(crate) fn clear_rules(&mut self) {
        self.rules.clear();
        self.slow.clear();
    }

    pub(crate) fn has_duplicated(&self) -> bool {
        self.duplicated
    }

    /// Returns the number of messages sent, of one kind or in total.
    pub(crate) fn sent(&self, kind: Option<MessageKind>) -> u64 {
        match kind {
            Some(kind) => self.sent.get(usize::from(kind.0)).copied().unwrap_or(0),
            None => self.sent.iter().sum(),
        }
    }

    /// Writes the messages in flight and the cut links as text, for state hashes.
    pub(crate) fn describe(&self, into: &mut String) {
        use fmt::Write;
        for (id, flight) in self.flights() {
            let Flight {
                from,
                to,
                sent,
                arrives,
                held,
                payload,
                ..
            } = flight;
            let _ = writeln!(into, "flight {id} {from} {to} {sent} {arrives} {held} {payload}");
        }
        for (from, to) in self.cuts() {
            let _ = writeln!(into, "cut {from} {to}");
        }
    }
}

fn stream_id(connection: u64, from: Address, to: Address) -> StreamId {
    connection << 1 | u64::from(from > to)
}

impl Sent {
    fn lost(loss: Loss) -> Self {
        Self {
            flights: [None, None],
            loss: Some(loss),
        }
    }
}

/// A rule that is in effect on a link.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
pub struct RuleView {
    /// The rule's effect: drop, hold or delay.
    pub rule: Rule,
    /// The kind of message that it affects. If absent, it affects all kinds.
    pub kind: Option<MessageKind>,
    /// The sender.
    pub from: Address,
    /// The receiver.
    pub to: Address,
}

/// A slowdown of all messages from and to one address.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
pub struct Slow {
    /// The slow machine or client.
    pub address: Address,
    /// The extra delay of each message, in microseconds.
    pub by: Time,
}

/// Parses a machine's number, as `3` or `S3`.
pub(crate) fn node_number(word: &str) -> Option<u64> {
    word.strip_prefix(['S', 's']).unwrap_or(word).parse().ok()
}
