//! Registers as the replicated state machine, and the handling of client requests.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::config::{RaftConfig, Reads};
use super::payload::Payload;
use super::store::{Outcome, Request, Store};
use super::{RaftMachine, Replicated, send};
use crate::base::network::Address;
use crate::scene::effects::Effects;

#[derive(Clone, Debug)]
pub(crate) struct Registers {
    store: Store,
    /// Whether client sessions detect repeated requests.
    sessions: bool,
    /// The client and serial number of each request that is waiting to be applied.
    waiting: BTreeSet<(u64, u64)>,
}

impl Registers {
    pub(crate) fn get(&self, key: &str) -> String {
        self.store.get(key)
    }
}

impl Replicated for Registers {
    fn encode(&self) -> Vec<u8> {
        self.store.encode().into_bytes()
    }

    fn load(&mut self, snapshot: &[u8]) {
        self.store = Store::decode(snapshot);
    }

    fn hash_at(&self, _: u64) -> u64 {
        self.store.hash()
    }

    fn apply(&mut self, _: u64, data: &[u8], effects: &mut Effects) {
        let Some(request) = Request::parse(data) else {
            return;
        };
        let answer = self.store.apply(&request, self.sessions);
        let waited = self.waiting.remove(&(request.client, request.serial));
        if let (Some(answer), true) = (answer, waited) {
            let client = Address::Client(request.client);
            reply(client, request.serial, Outcome::Done(answer), effects);
        }
    }

    fn read(&mut self, context: &[u8], effects: &mut Effects) {
        if let Some(Request { client, serial, op }) = Request::parse(context) {
            let outcome = Outcome::Done(self.store.get(op.key()));
            reply(Address::Client(client), serial, outcome, effects);
        }
    }

    fn crash(&mut self) {
        self.store = Store::default();
        self.waiting.clear();
    }

    fn values(&self) -> BTreeMap<String, String> {
        self.store.values().clone()
    }

    fn describe(&self, into: &mut String) {
        into.push_str(&self.store.encode());
    }
}

impl RaftMachine {
    /// Creates a machine that is down.
    pub(crate) fn new(id: u64, seed: u64, config: &RaftConfig) -> Self {
        let registers = Registers {
            store: Store::default(),
            sessions: config.sessions,
            waiting: BTreeSet::new(),
        };
        Self::with(registers, id, seed, config)
    }

    pub(crate) fn deliver(&mut self, from: Address, payload: Payload, effects: &mut Effects) {
        match payload {
            Payload::Message(message) => self.receive(*message, effects),
            Payload::Request(request) => self.request(from, request, effects),
            Payload::Reply { .. } => {}
        }
    }

    /// Handles a client's request.
    fn request(&mut self, from: Address, request: Request, effects: &mut Effects) {
        if self.node.is_none() {
            return;
        }
        let serial = request.serial;
        let text = request.to_string();
        let accepted = if request.op.is_get() && self.config.reads != Reads::Log {
            if self.config.reads == Reads::Local {
                let value = self.state.get(request.op.key());
                reply(from, serial, Outcome::Done(value), effects);
                return;
            }
            self.read_index(text.as_bytes(), effects)
        } else {
            // The request may be a retry whose reply was lost.
            if self.config.sessions
                && let Some((known, answer)) = self.state.store.session(request.client)
                && *known == serial
            {
                let answer = answer.clone();
                reply(from, serial, Outcome::Done(answer), effects);
                return;
            }
            self.state.waiting.insert((request.client, serial));
            let accepted = self.propose(text.as_bytes(), effects);
            if accepted.is_err() {
                self.state.waiting.remove(&(request.client, serial));
            }
            accepted
        };
        if let Err(lead) = accepted {
            reply(from, serial, Outcome::Refused { lead }, effects);
        }
    }
}

fn reply(to: Address, serial: u64, outcome: Outcome, effects: &mut Effects) {
    send(to, Payload::Reply { serial, outcome }, effects);
}
