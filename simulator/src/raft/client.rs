//! Simulated clients. They send a request and retry on other nodes until it succeeds, is refused, or they give up with
//! its outcome unknown.

use alloc::string::String;

use super::config::RaftConfig;
use super::store::{Outcome, Request};
use crate::base::config::Config;
use crate::base::random::Random;
use crate::base::time::Time;
use crate::scene::Context;
use crate::scene::invariant::Found;
use crate::scene::linearizable::History;
use crate::scene::operation::{Fate, Op};
use crate::scene::view::{Activity, ClientView};

#[derive(Clone, Debug)]
pub(crate) struct Client {
    id: u64,
    random: Random,
    /// The number of machines.
    machines: u64,
    /// Whether the client continuously starts operations on its own.
    busy: bool,
    serial: u64,
    /// The token of the latest wake-up. Earlier ones are ignored.
    token: u64,
    target: u64,
    pending: Option<Pending>,
}

#[derive(Clone, Debug)]
struct Pending {
    request: Request,
    /// The operation's index in the history.
    history_index: usize,
    attempts: u64,
}

/// A client's next step.
pub(crate) enum Next {
    /// Send the request to the node, and wake up after the timeout.
    Send(u64, Request, Time),
    /// Wake up after the delay.
    Wait(Time),
    /// Do nothing.
    Idle,
}

impl Client {
    pub(crate) fn new(id: u64, config: &Config, group: &RaftConfig) -> Self {
        Self {
            id,
            random: Random::new(config.seed, 1_000 + id),
            machines: group.machines(),
            busy: id <= config.clients,
            serial: 0,
            token: 0,
            target: (id - 1) % group.nodes + 1,
            pending: None,
        }
    }

    pub(crate) fn is_waiting(&self) -> bool {
        self.pending.is_some()
    }

    /// Returns the client's view, or `None` if it neither acts on its own nor has ever started an operation.
    pub(crate) fn view(&self, history: &History) -> Option<ClientView> {
        let last = history.last_of(self.id).cloned();
        (self.busy || last.is_some()).then(|| ClientView {
            client: self.id,
            busy: self.busy,
            target: self.target,
            attempts: self.pending.as_ref().map_or(0, |pending| pending.attempts),
            last,
            process: "awake",
            activity: Activity::Idle,
            doing: String::new(),
        })
    }

    /// Returns the token for the next wake-up, which invalidates earlier ones.
    pub(crate) fn next_token(&mut self) -> u64 {
        self.token += 1;
        self.token
    }

    pub(crate) fn stop(&mut self) {
        self.busy = false;
    }

    /// Returns the think time before the next operation, if the client acts on its own.
    pub(crate) fn think(&mut self, config: &Config) -> Next {
        match self.busy {
            true => Next::Wait(1 + self.random.below(config.think)),
            false => Next::Idle,
        }
    }

    /// Starts an operation, on `node` if one is given.
    pub(crate) fn start_operation(
        &mut self,
        op: Op,
        node: Option<u64>,
        config: &Config,
        history: &mut History,
        now: Time,
    ) -> Next {
        self.serial += 1;
        if let Some(node) = node {
            self.target = node;
        }
        let request = Request {
            client: self.id,
            serial: self.serial,
            op: op.clone(),
        };
        self.pending = Some(Pending {
            request: request.clone(),
            history_index: history.start(self.id, self.serial, op, now),
            attempts: 1,
        });
        Next::Send(self.target, request, config.timeout)
    }

    /// Handles the expiry of the request timeout or the think time.
    pub(crate) fn wake(
        &mut self,
        token: u64,
        config: &Config,
        history: &mut History,
        now: Time,
    ) -> (Next, Option<Found>) {
        if token != self.token {
            return (Next::Idle, None);
        }
        if self.pending.is_some() {
            let target = self.target % self.machines + 1;
            return self.try_again(target, Fate::Unknown, config, history, now);
        }
        if !self.busy {
            return (Next::Idle, None);
        }
        let op = Op::draw(&mut self.random, config, self.id, self.serial + 1);
        (self.start_operation(op, None, config, history, now), None)
    }

    /// Handles a reply.
    pub(crate) fn answered(
        &mut self,
        serial: u64,
        outcome: Outcome,
        context: Context<'_>,
        history: &mut History,
    ) -> (Next, Option<Found>) {
        let Context {
            now,
            config,
            duplicated,
        } = context;
        let Some(pending) = self.pending.as_ref().filter(|pending| pending.request.serial == serial) else {
            return (Next::Idle, None);
        };
        match outcome {
            Outcome::Done(value) => {
                let violation = history.end(pending.history_index, Fate::Done(value), now);
                self.pending = None;
                (self.think(config), violation)
            }
            // No leader is known, so wait for an election.
            Outcome::Refused { lead: 0 } if pending.attempts <= config.retries => {
                (Next::Wait(1 + config.timeout / 4), None)
            }
            Outcome::Refused { lead } => {
                let target = match lead {
                    0 => self.target % self.machines + 1,
                    lead => lead,
                };
                // A refusal proves nothing about earlier attempts, or about a duplicate of this one.
                let is_certain = pending.attempts == 1 && !duplicated;
                let fate = if is_certain { Fate::Refused } else { Fate::Unknown };
                self.try_again(target, fate, config, history, now)
            }
        }
    }

    fn try_again(
        &mut self,
        target: u64,
        fate: Fate,
        config: &Config,
        history: &mut History,
        now: Time,
    ) -> (Next, Option<Found>) {
        let Some(pending) = &mut self.pending else {
            return (Next::Idle, None);
        };
        self.target = target;
        if pending.attempts > config.retries {
            let violation = history.end(pending.history_index, fate, now);
            self.pending = None;
            return (self.think(config), violation);
        }
        pending.attempts += 1;
        (Next::Send(target, pending.request.clone(), config.timeout), None)
    }
}
