//! The outcomes of the guests' Redis commands.

mod forget;

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use quorate::resp::Bytes;

use crate::base::time::{MILLISECOND, SECOND, Time};
use crate::redis::{Write, node_at};
use crate::scene::action::guest::Escaped;

/// A retry comes at most this long after its client gave up on the first attempt.
const RETRY_WITHIN: Time = 120 * SECOND;
/// A retry may be noticed this much earlier than the close of the first attempt's connection.
const CLOSE_DELAY: Time = 100 * MILLISECOND;
/// A reply is late from this delay on. Few clients have a shorter timeout.
const LATE: Time = 100 * MILLISECOND;
/// The number of bytes of a script that a finding shows.
const SHOWN_SCRIPT: usize = 40;
/// The number of bytes of a command that a finding shows.
const SHOWN_COMMAND: usize = 200;

/// What became of the guests' commands. An entry is a sentence with the command, its connection, its machine and its
/// time.
#[derive(Clone, Debug, Default, PartialEq, Eq, serde::Serialize)]
#[non_exhaustive]
pub struct Findings {
    /// Writes that were acknowledged, and are gone however the present faults end. Also those, except Lua scripts, that
    /// changed nothing only because their master had been replaced, such as a `DEL` that missed its key.
    pub lost: Vec<String>,
    /// Writes that were acknowledged, and whose fate depends on how long the present faults last.
    pub endangered: Vec<String>,
    /// Writes that changed data, and whose reply has not reached the guest.
    pub unanswered: Vec<String>,
    /// Unanswered writes that ran again. This is a guess, because another client may send an equal command.
    pub repeated: Vec<String>,
    /// Writes whose reply took 100 ms or more. A client may have timed out and retried on the same connection.
    pub late: Vec<String>,
    /// Commands that were answered with `MOVED` or `ASK`.
    pub redirected: Vec<String>,
    /// The names of the commands that guests used and the simulated servers lack, or that exceeded one of their limits.
    pub unsupported: Vec<String>,
    /// The number of forgotten writes for which those in `lost` stand.
    #[serde(skip)]
    pub(crate) also_lost: u64,
}

#[derive(Clone, Debug)]
pub(super) struct Request {
    pub(super) connection: u64,
    pub(crate) node: u64,
    /// The time since the guests' start.
    pub(crate) at: Time,
    /// One command, or a transaction from its `MULTI` to its `EXEC`.
    pub(super) commands: Vec<Vec<Bytes>>,
}

impl Request {
    /// Returns the words that a retry has too. A client may retry a script by its hash or by its source.
    fn identity(&self) -> Vec<&[Bytes]> {
        let commands = self.commands.iter();
        commands
            .map(|argv| &argv[if is_script(argv) { 2 } else { 0 }..])
            .collect()
    }

    fn describe(&self) -> String {
        let mut text = String::new();
        for argv in &self.commands {
            for (index, word) in argv.iter().enumerate().take(SHOWN_COMMAND) {
                let is_source = index == 1 && is_script(argv);
                let shown = word.len().min(if is_source { SHOWN_SCRIPT } else { SHOWN_COMMAND });
                text += if index > 0 { " " } else { "; " };
                text += &Escaped(&word[..shown]).to_string();
            }
        }
        let (text, at) = (text.get(2..).unwrap_or(""), seconds(self.at));
        let Self { connection, node, .. } = self;
        format!("{text:.SHOWN_COMMAND$} (connection {connection} to machine {node}, at {at})")
    }
}

fn is_script(argv: &[Bytes]) -> bool {
    matches!(argv, [name, _, ..] if name.eq_ignore_ascii_case(b"eval") || name.eq_ignore_ascii_case(b"evalsha"))
}

/// Formats a time with a precision of one millisecond.
pub(crate) fn seconds(time: Time) -> String {
    format!("{}.{:03}s", time / SECOND, time / MILLISECOND % 1_000)
}

/// The outcome of a write command that a server has run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Outcome {
    Unanswered,
    Acknowledged,
    /// It was acknowledged and changed nothing. It would have on another master, which had the `missed` write.
    Unchanged {
        missed: Option<Write>,
    },
}

/// The facts about a connection that help to tell a retry from another client's command.
#[derive(Clone, Debug, Default)]
struct Client {
    name: Option<Bytes>,
    closed_at: Option<Time>,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Journal {
    /// The commands that have neither got a reply nor changed any data.
    open: BTreeMap<Write, Request>,
    writes: BTreeMap<Write, (Request, Outcome)>,
    /// The number of unanswered writes. While there is none, a write that changes nothing cannot be a retry.
    unanswered: usize,
    clients: BTreeMap<u64, Client>,
    late: Vec<String>,
    redirected: Vec<String>,
    unsupported: BTreeSet<String>,
    /// The number of forgotten writes that each write stands for.
    merged: BTreeMap<Write, u64>,
    /// The number of entries that were dropped from `late` and `redirected`.
    omitted: u64,
    /// The number of entries that were left when the journal last forgot some, if it ever did.
    remembered: Option<usize>,
}

impl Journal {
    pub(super) fn sent(&mut self, write: Write, request: Request) {
        self.open.insert(write, request);
    }

    pub(super) fn executed(&mut self, write: Write) {
        if let Some(request) = self.open.remove(&write) {
            self.add_write(write, request, Outcome::Unanswered);
            self.unanswered += 1;
        }
    }

    /// Records that a write command was acknowledged. If it changed nothing, `missed` is called to find the writes on
    /// other masters that would have made it change something.
    pub(super) fn acknowledged(&mut self, write: Write, missed: impl FnOnce(&Request) -> Vec<Write>) {
        let Some(request) = self.open.remove(&write) else {
            return;
        };
        let sent_at = |write: &Write| self.writes.get(write).map(|(other, _)| other.at);
        let earlier = missed(&request).into_iter();
        let missed = earlier
            .filter(|write| sent_at(write).is_some_and(|at| at < request.at))
            .max_by_key(sent_at);
        if missed.is_some() || self.unanswered > 0 {
            self.add_write(write, request, Outcome::Unchanged { missed });
        }
    }

    fn add_write(&mut self, write: Write, mut request: Request, outcome: Outcome) {
        if self.remembered.is_some() {
            request.shorten();
        }
        self.writes.insert(write, (request, outcome));
    }

    /// Records a reply. Returns whether its command changed data.
    pub(super) fn answered(&mut self, write: Write, redirect: Option<&str>) -> bool {
        if let (Some(request), Some(redirect)) = (self.open.remove(&write), redirect) {
            let mut words = redirect.split([' ', ':']);
            let (how, to) = (words.next().unwrap_or(""), words.find_map(node_at).unwrap_or(0));
            self.redirected
                .push(format!("{}: {how} to machine {to}", request.describe()));
        }
        let Some((_, outcome @ Outcome::Unanswered)) = self.writes.get_mut(&write) else {
            return false;
        };
        *outcome = Outcome::Acknowledged;
        self.unanswered -= 1;
        true
    }

    /// Records that a command has ended without a reply, as under `CLIENT REPLY OFF`.
    pub(super) fn reply_omitted(&mut self, write: Write) {
        self.open.remove(&write);
    }

    pub(super) fn check_delay(&mut self, write: Write, answered_at: Time) {
        if let Some((request, _)) = self
            .writes
            .get(&write)
            .filter(|(request, _)| answered_at >= request.at + LATE)
        {
            let delay = seconds(answered_at - request.at);
            self.late
                .push(format!("{}: answered after {delay}", request.describe()));
        }
    }

    pub(super) fn named(&mut self, connection: u64, name: Bytes) {
        self.clients.entry(connection).or_default().name = Some(name);
    }

    pub(super) fn closed(&mut self, connection: u64, at: Time) {
        self.clients.entry(connection).or_default().closed_at = Some(at);
    }

    /// Records a missing Redis command, such as `client|tracking`, or a missing path of etcd's gateway.
    pub(crate) fn unsupported(&mut self, name: &str) {
        self.unsupported.insert(match name.contains('/') {
            true => name.into(),
            false => name.replace('|', " ").to_uppercase(),
        });
    }

    pub(crate) fn has_writes(&self) -> bool {
        !self.writes.is_empty()
    }

    /// `survives` returns whether a write is kept if the faults end now, and whether it is if they end later.
    pub(crate) fn findings(&self, survives: impl Fn(Write) -> [bool; 2]) -> Findings {
        let mut findings = Findings {
            late: self.late.clone(),
            redirected: self.redirected.clone(),
            unsupported: self.unsupported.iter().cloned().collect(),
            ..Findings::default()
        };
        let mut writes = Vec::from_iter(&self.writes);
        writes.sort_by_key(|(_, (request, _))| request.at);
        let mut retriable: BTreeMap<_, Vec<&Request>> = BTreeMap::new();
        for (write, (request, outcome)) in writes {
            let (kept, remark) = match *outcome {
                Outcome::Unchanged { missed: Some(missed) } => (
                    survives(missed).map(|is_kept| !is_kept),
                    ": it changed nothing, because this master had been replaced",
                ),
                Outcome::Unchanged { missed: None } => ([true; 2], ""),
                _ => (survives(*write), ""),
            };
            let list = match (outcome, kept) {
                (Outcome::Unanswered, _) => Some(&mut findings.unanswered),
                (_, [true, true]) => None,
                (_, [false, false]) => {
                    findings.also_lost += self.merged.get(write).unwrap_or(&0);
                    Some(&mut findings.lost)
                }
                _ => Some(&mut findings.endangered),
            };
            if let Some(list) = list {
                let merged = self
                    .merged
                    .get(write)
                    .map(|count| format!(", and up to {count} earlier writes that are forgotten"));
                list.push(request.describe() + remark + &merged.unwrap_or_default());
            }
            if kept == [false; 2] {
                continue;
            }
            let same = retriable.entry(request.identity()).or_default();
            if let Some(position) = same.iter().rposition(|first| self.may_be_retry(first, request)) {
                let (first, connection) = (same.remove(position).describe(), request.connection);
                findings
                    .repeated
                    .push(format!("{first}: done again for connection {connection}"));
            }
            same.retain(|first| !self.is_too_late(first, request));
            same.extend((*outcome == Outcome::Unanswered).then_some(request));
        }
        findings
    }

    /// A client that retries has given up its connection, and keeps its name.
    fn may_be_retry(&self, first: &Request, second: &Request) -> bool {
        let name = |request: &Request| self.clients.get(&request.connection)?.name.as_ref();
        first.connection != second.connection
            && name(first).zip(name(second)).is_none_or(|(one, other)| one == other)
            && self.closed_at(first).is_none_or(|at| at <= second.at + CLOSE_DELAY)
            && !self.is_too_late(first, second)
    }

    fn is_too_late(&self, first: &Request, second: &Request) -> bool {
        second.at > self.closed_at(first).unwrap_or(first.at) + RETRY_WITHIN
    }

    fn closed_at(&self, request: &Request) -> Option<Time> {
        self.clients.get(&request.connection)?.closed_at
    }
}
