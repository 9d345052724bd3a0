//! Uses `COMMAND INFO` to learn about commands that are not in the table, such as module commands.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use super::request::Request;
use super::{RouteError, Router};
use crate::cluster::routing::plan::{Plan, PlanError, plan, plan_known};
use crate::cluster::routing::read::ReadRouter;
use crate::command::{CommandInfo, KeyPosition, KeysError, Learned, LearnedCommands, keys_of, query_name};
use crate::resp::Value;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Learning {
    pub(super) is_on: bool,
    pub(super) known: LearnedCommands,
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

    /// Returns the keys by which to route a command.
    pub(super) fn keys_of<A: AsRef<[u8]>>(&self, argv: &[A]) -> Result<Vec<KeyPosition>, KeysError> {
        if self.is_on {
            self.known.keys(argv)
        } else {
            keys_of(argv)
        }
    }

    /// Consumes the result of a request if it is a `COMMAND INFO` query. Returns whether it was one.
    pub(super) fn consume_reply(&mut self, request: u64, reply: &Result<Value, RouteError>) -> bool {
        let Some(name) = self.queries.remove(&request) else {
            return false;
        };
        self.known.limit();
        // If the query failed, the command is sent anyway: the server may still accept it.
        let learned = reply.as_ref().map(Learned::from_reply).unwrap_or_default();
        self.known.insert(name, learned);
        self.is_new = true;
        true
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
        let keys = match planned {
            Err(PlanError::Keys(_)) if keys_of(argv).is_err() => self.learning.keys_of(argv)?,
            planned => return planned.map(Some),
        };
        let name = query_name(argv);
        if let Some(learned) = self.learning.known.get(argv).copied() {
            let command = match learned.is_readonly {
                true => &CommandInfo::UNKNOWN_READ,
                false => &CommandInfo::UNKNOWN,
            };
            let planned = plan_known(command, keys, argv, &self.map, reads)?;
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
