//! The state of a trace at one event, for drawing it.

use std::collections::HashMap;

use serde::Serialize;

use crate::event::{Change, EventKind, Message, Record, Role, Symbol, shorten};
use crate::replay::{Node, Replay};
use crate::trace::Trace;

/// The number of log indexes in a view.
const LOG_WINDOW: i64 = 24;
/// The maximum number of messages in a view.
const MAX_MESSAGES: usize = 40;

/// The state of all nodes after an event.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[non_exhaustive]
pub struct View {
    /// The nodes, in the order of [`Report::nodes`](crate::Report::nodes).
    pub nodes: Vec<NodeView>,
    /// The latest 40 messages in flight. A message that is never received is in flight only at its `send`.
    pub messages: Vec<MessageView>,
}

/// A node's state, with the names of Figure 2. `None` means that the trace has not told the value.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
#[allow(missing_docs, reason = "the names are Raft's")]
pub struct NodeView {
    pub name: String,
    pub up: bool,
    pub role: Option<Role>,
    pub term: Option<i64>,
    pub voted_for: Option<String>,
    pub commit_index: Option<i64>,
    pub last_applied: Option<i64>,
    pub snapshot_index: Option<i64>,
    /// The known entries among 24 consecutive indexes, which are the same for all nodes.
    pub log: Vec<EntryView>,
}

/// A log entry.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct EntryView {
    /// Its index.
    pub index: i64,
    /// Its term.
    pub term: i64,
    /// Its command as JSON, shortened to 200 bytes.
    pub command: Option<String>,
}

/// A message in flight.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct MessageView {
    /// The sender.
    pub from: String,
    /// The receiver.
    pub to: String,
    /// Its `type`.
    pub name: String,
    /// Its other fields as JSON, shortened to 200 bytes.
    pub fields: String,
    /// The number of its `send` event, or of its `receive` event if the trace has no `send`.
    pub sent: usize,
    /// The number of its `receive` event.
    pub received: Option<usize>,
}

/// An election or a crash.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Milestone {
    /// The event's number.
    pub number: usize,
    /// The new leader's term, or `None` for a crash.
    pub term: Option<i64>,
}

impl Trace {
    /// Returns the state after event `number`, or after the last event. It replays the trace up to there.
    ///
    /// The logs show the entries around `index`, or the latest ones without it.
    pub fn view(&self, number: usize, index: Option<i64>) -> View {
        let number = number.min(self.records.len() - 1);
        let (mut replay, mut latest) = (Replay::new(self), vec![None; self.streams]);
        for (event, record) in self.records.iter().enumerate().take(number + 1) {
            replay.step(record, event);
            latest[record.stream] = Some(event);
        }
        // A node with several files is shown as the file with its latest event has it.
        latest.sort_unstable();
        let records = latest.into_iter().flatten().map(|event| &self.records[event]);
        let states: HashMap<Symbol, &Node> = records.map(|record| (record.node, replay.node(record))).collect();

        let end = states.values().filter_map(|node| node.log.end()).max().unwrap_or(0);
        let end = index.map_or(end, |index| end.min(index.max(0).saturating_add(LOG_WINDOW / 4)));
        let unknown = Node::default();
        let node = |name| self.node_view(name, states.get(&name).unwrap_or(&&unknown), end);
        let sent = &self.flights[..self.flights.partition_point(|flight| flight.sent <= number)];
        let in_flight = sent
            .iter()
            .rev()
            .filter(|flight| flight.received.unwrap_or(flight.sent) >= number);
        View {
            nodes: self.nodes.iter().copied().map(node).collect(),
            messages: in_flight
                .take(MAX_MESSAGES)
                .map(|flight| self.message_view(flight))
                .collect(),
        }
    }

    /// Returns the elections and crashes, in order.
    pub fn milestones(&self) -> Vec<Milestone> {
        let mut replay = Replay::new(self);
        let milestones = self.records.iter().enumerate().filter_map(|(number, record)| {
            let node = replay.step(record, number);
            let term = node.term.filter(|_| node.elected == Some(number));
            (term.is_some() || record.change.kind() == EventKind::Crash).then_some(Milestone { number, term })
        });
        milestones.collect()
    }

    fn node_view(&self, name: Symbol, node: &Node, end: i64) -> NodeView {
        let entry = |index| {
            // An empty log is often described as ending with an entry of term 0.
            let entry = node
                .log
                .get(index)
                .filter(|entry| entry.term > 0 || entry.command.is_some())?;
            let command = entry.command.map(|command| self.excerpt(command));
            Some(EntryView {
                index,
                term: entry.term,
                command,
            })
        };
        NodeView {
            name: self.strings[name].clone(),
            up: !node.is_down,
            role: node.role,
            term: node.term,
            voted_for: node.voted_for.map(|vote| self.excerpt(vote)),
            commit_index: node.commit_index,
            last_applied: node.last_applied,
            snapshot_index: node.snapshot_index,
            log: (end - LOG_WINDOW..end).filter_map(entry).collect(),
        }
    }

    fn message_view(&self, flight: &Flight) -> MessageView {
        MessageView {
            from: self.excerpt(flight.message.from),
            to: self.excerpt(flight.message.to),
            name: self.excerpt(flight.message.name),
            fields: self.excerpt(flight.message.fields),
            sent: flight.sent,
            received: flight.received,
        }
    }

    fn excerpt(&self, symbol: Symbol) -> String {
        shorten(&self.strings[symbol], 200)
    }
}

/// A message, with the numbers of its events.
#[derive(Clone, Debug)]
pub(crate) struct Flight {
    message: Message,
    sent: usize,
    received: Option<usize>,
}

/// Pairs each `receive` with the latest equal `send` that is still unpaired. Earlier ones were probably lost.
pub(crate) fn flights(records: &[Record]) -> Vec<Flight> {
    let mut flights: Vec<Flight> = Vec::new();
    let mut unpaired: HashMap<Message, Vec<usize>> = HashMap::new();
    for (event, record) in records.iter().enumerate() {
        match record.change {
            Change::Send(message) => {
                unpaired.entry(message).or_default().push(flights.len());
                flights.push(Flight {
                    message,
                    sent: event,
                    received: None,
                });
            }
            Change::Receive(message) => match unpaired.get_mut(&message).and_then(Vec::pop) {
                Some(flight) => flights[flight].received = Some(event),
                None => flights.push(Flight {
                    message,
                    sent: event,
                    received: Some(event),
                }),
            },
            _ => {}
        }
    }
    flights
}
