//! Uses `COMMAND INFO` to learn about commands that are not in the table, such as module commands.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use super::request::Request;
use super::{RouteError, Router};
use crate::cluster::routing::plan::{Plan, PlanError, plan, plan_known};
use crate::cluster::routing::read::ReadRouter;
use crate::command::{CommandInfo, KeyPosition, KeysError};
use crate::resp::Value;

/// The capacity of the cache of learned commands, which is more than any application uses.
const MAX_LEARNED: usize = 1_000;

/// A command's metadata from `COMMAND INFO`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
struct Learned {
    is_readonly: bool,
    /// The key positions: first, last (from the end if negative) and step. There are no keys if `first` is 0.
    first: i32,
    last: i32,
    step: i32,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Learning {
    pub(super) is_on: bool,
    /// The learned commands, by lowercase name.
    known: BTreeMap<Vec<u8>, Learned>,
    /// The command names with a pending `COMMAND INFO`, by request ID.
    #[cfg_attr(feature = "serde", serde(rename = "asked"))]
    queries: BTreeMap<u64, Vec<u8>>,
    /// Whether a command was just learned, so that waiting requests can be planned.
    is_new: bool,
}

impl Learning {
    /// Returns whether a request is one of the router's own `COMMAND INFO` queries.
    pub(super) fn is_own_query(&self, request: u64) -> bool {
        self.queries.contains_key(&request)
    }

    #[cfg(feature = "client")]
    pub(super) fn knows(&self, name: &[u8]) -> bool {
        self.known.contains_key(&name.to_ascii_lowercase())
    }

    /// Returns the keys of a command that is not in the table. The list is empty if the command was not learned yet.
    pub(super) fn keys_of<A: AsRef<[u8]>>(&self, argv: &[A]) -> Vec<KeyPosition> {
        let name = argv.first().map(|name| name.as_ref().to_ascii_lowercase());
        let learned = name.and_then(|name| self.known.get(&name));
        learned.map(|learned| learned.keys(argv.len())).unwrap_or_default()
    }

    /// Consumes the result of a request if it is a `COMMAND INFO` query. Returns whether it was one.
    pub(super) fn consume_reply(&mut self, request: u64, reply: &Result<Value, RouteError>) -> bool {
        let Some(name) = self.queries.remove(&request) else {
            return false;
        };
        if self.known.len() >= MAX_LEARNED {
            self.known.clear();
        }
        // If the query failed, the command is sent anyway: the server may still accept it.
        let learned = reply.as_ref().map(Learned::from_reply).unwrap_or_default();
        self.known.insert(name, learned);
        self.is_new = true;
        true
    }
}

impl Learned {
    /// Parses a `COMMAND INFO` reply: name, arity, flags and key positions. An unknown command, or one without fixed
    /// key positions, is treated as having no keys. The node that receives it redirects it if necessary.
    fn from_reply(reply: &Value) -> Self {
        let Some(Value::Array(info)) = reply.items().first() else {
            return Self::default();
        };
        let flags = info.get(2).map(Value::items).unwrap_or_default();
        let number = |index: usize| match info.get(index) {
            Some(Value::Integer(number)) => i32::try_from(*number).unwrap_or(0),
            _ => 0,
        };
        Self {
            is_readonly: flags.iter().any(|flag| flag.as_bytes() == Some(b"readonly")),
            first: number(3),
            last: number(4),
            step: number(5),
        }
    }

    fn keys(&self, arguments: usize) -> Vec<KeyPosition> {
        let first = usize::try_from(self.first).unwrap_or(0);
        let last = match usize::try_from(self.last) {
            Ok(last) => last,
            Err(_) => arguments.saturating_sub(self.last.unsigned_abs() as usize),
        };
        let step = usize::try_from(self.step).unwrap_or(1).max(1);
        let indices = (first..=last).step_by(step).take_while(|index| *index < arguments);
        let indices = indices
            .filter(|_| first > 0)
            .filter_map(|index| u32::try_from(index).ok());
        indices.map(|index| KeyPosition { index, access: 0 }).collect()
    }
}

impl Router {
    /// Enables queries for information that is in neither the command table nor the slot map: `COMMAND INFO` before an
    /// unknown command, such as a module's, is sent, and `INFO` for the nodes' availability zones if the read policy
    /// uses them. `ROLE` keeps reads away from a replica that has lost its primary. Without this,
    /// [`submit`](Self::submit) rejects unknown commands.
    pub fn learn(&mut self) {
        self.learning.is_on = true;
    }

    /// Plans a request. For a command that is not learned yet, sends `COMMAND INFO` and returns `None`, and the request
    /// waits.
    pub(super) fn plan_or_query(&mut self, id: u64, now: u64) -> Result<Option<Plan>, PlanError> {
        let Some(request) = self.requests.get(id) else {
            return Ok(None);
        };
        // A transaction without keys goes wherever its first command does.
        let argv = request.commands.get(1).unwrap_or(&request.commands[0]);
        let mut primaries = ReadRouter::default();
        let reads = if *request.primary_only {
            &mut primaries
        } else {
            &mut self.reads
        };
        let planned = plan(argv, &self.map, reads);
        if !self.learning.is_on || planned != Err(PlanError::Keys(KeysError::UnknownCommand)) {
            return planned.map(Some);
        }
        let name = argv.first().map(|name| name.to_ascii_lowercase()).unwrap_or_default();
        if let Some(learned) = self.learning.known.get(&name).copied() {
            let command = match learned.is_readonly {
                true => &CommandInfo::UNKNOWN_READ,
                false => &CommandInfo::UNKNOWN,
            };
            let planned = plan_known(command, learned.keys(argv.len()), argv, &self.map, reads)?;
            self.requests.set_readonly(id, learned.is_readonly);
            return Ok(Some(planned));
        }
        if !self.learning.queries.values().any(|queried| *queried == name) {
            let query = [&b"COMMAND"[..], b"INFO", &name].map(<[u8]>::to_vec).to_vec();
            let query_id = self.next;
            self.next += 1;
            self.learning.queries.insert(query_id, name);
            self.requests
                .insert(query_id, Request::new(alloc::vec![query], false, None));
            self.begin(query_id, now)?;
        }
        Ok(None)
    }

    /// Starts the requests that were waiting for a newly learned command.
    pub(super) fn resume_after_learning(&mut self, now: u64) {
        if core::mem::take(&mut self.learning.is_new) {
            self.begin_unplanned(now);
        }
    }
}
