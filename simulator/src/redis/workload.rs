//! A client's operations, generated or scripted, one at a time. Sending them to a server is the client's job.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use quorate::resp::{Bytes, Value};

use super::{Fact, command, text, write_name, write_of};
use crate::base::config::Config;
use crate::base::event::What;
use crate::base::random::Random;
use crate::base::time::Time;
use crate::scene::Context;
use crate::scene::effects::Effects;
use crate::scene::operation::{Fate, Op, Operation};
use crate::scene::view::{Activity, ClientView};

/// The operation in progress.
#[derive(Clone, Debug)]
struct Pending {
    history_index: usize,
    op: Op,
    serial: u64,
}

#[derive(Clone, Debug)]
pub(crate) struct Workload {
    client: u64,
    random: Random,
    /// Whether the client generates operations continuously.
    busy: bool,
    serial: u64,
    pending: Option<Pending>,
    /// When the last operation started.
    began: Time,
    /// The time of the next generated operation.
    next: Option<Time>,
}

impl Workload {
    pub(crate) fn new(client: u64, config: &Config) -> Self {
        Self {
            client,
            random: Random::new(config.seed, 1_000 + client),
            busy: client <= config.clients,
            serial: 0,
            pending: None,
            began: 0,
            next: None,
        }
    }

    pub(crate) fn client(&self) -> u64 {
        self.client
    }

    pub(crate) fn is_waiting(&self) -> bool {
        self.pending.is_some()
    }

    /// Reports that the pending operation has exceeded the redirect limit.
    pub(crate) fn report_too_many_redirects(&self, effects: &mut Effects) {
        let slot = quorate::cluster::key_slot(self.key().as_bytes());
        effects.facts.add_too_many_redirects(self.write(), slot, self.began);
    }

    pub(crate) fn next(&self) -> Option<Time> {
        self.next
    }

    /// Returns the write ID of the latest operation.
    pub(crate) fn write(&self) -> u64 {
        write_of(self.client, self.serial)
    }

    /// Returns the key of the pending operation.
    pub(crate) fn key(&self) -> &str {
        self.pending.as_ref().map_or("", |pending| pending.op.key())
    }

    /// Stops generating operations.
    pub(crate) fn stop(&mut self) {
        self.busy = false;
        self.next = None;
    }

    /// Schedules the next operation after a random think time.
    pub(crate) fn think(&mut self, context: Context<'_>) {
        if self.busy {
            self.next = Some(context.now + 1 + self.random.below(context.config.think));
        }
    }

    /// Generates the next operation, if it is due.
    pub(crate) fn due(&mut self, context: Context<'_>) -> Option<Op> {
        if self.next.is_none_or(|next| next > context.now) || self.is_waiting() {
            return None;
        }
        self.next = None;
        let key = format!("k{}", self.random.below(context.config.keys) + 1);
        Some(match self.random.below(8) {
            0 => Op::Get { key },
            _ => Op::Put {
                key,
                value: format!("{}.{}", self.client, self.serial + 1),
            },
        })
    }

    /// Starts an operation and returns its command. A write carries its name as an extra argument, which real Redis
    /// would reject, so that it can be tracked across servers.
    pub(crate) fn start_operation(
        &mut self,
        op: Op,
        context: Context<'_>,
        history: &mut Vec<Operation>,
        effects: &mut Effects,
    ) -> Vec<Bytes> {
        self.began = context.now;
        self.next = None;
        self.serial += 1;
        let (client, serial) = (self.client, self.serial);
        effects.record(|| What::Asked {
            client,
            serial,
            text: format!("{op}"),
        });
        history.push(Operation {
            client,
            serial,
            op: op.clone(),
            asked: context.now,
            ended: None,
            fate: Fate::Pending,
            call: history.len() as u64,
            end: 0,
        });
        let name = write_name(self.write());
        let argv = match &op {
            Op::Put { key, value } => command(&["SET", key, value, &name]),
            Op::Append { key, value } => command(&["APPEND", key, value, &name]),
            Op::Get { key } => command(&["GET", key]),
        };
        self.pending = Some(Pending {
            history_index: history.len() - 1,
            op,
            serial,
        });
        argv
    }

    /// Returns the outcome that a reply gives the pending operation.
    pub(crate) fn fate(&self, reply: &Value) -> Fate {
        match reply {
            Value::SimpleError(_) | Value::BulkError(_) => Fate::Refused,
            reply if self.pending.as_ref().is_some_and(|pending| pending.op.is_get()) => {
                Fate::Done(reply.as_bytes().map(text).unwrap_or_default())
            }
            _ => Fate::Done(String::new()),
        }
    }

    /// Completes the pending operation, if there is one.
    pub(crate) fn end(&mut self, fate: Fate, context: Context<'_>, history: &mut [Operation], effects: &mut Effects) {
        let Some(pending) = self.pending.take() else {
            return;
        };
        let (client, serial) = (self.client, pending.serial);
        if matches!(fate, Fate::Done(_)) && !pending.op.is_get() {
            effects.facts.redis.push(Fact::Acknowledged(write_of(client, serial)));
        }
        let value = match &fate {
            Fate::Done(value) if !value.is_empty() => format!(" {value}"),
            _ => String::new(),
        };
        effects.record(|| What::Answered {
            client,
            serial,
            fate: fate.name(),
            text: format!("{} {fate}{value}", pending.op),
        });
        if let Some(operation) = history.get_mut(pending.history_index) {
            operation.ended = Some(context.now);
            operation.fate = fate;
        }
        self.think(context);
    }

    /// Returns `None` for a client that generates no operations and has never run one.
    pub(crate) fn view(&self, target: u64, attempts: u64, history: &[Operation]) -> Option<ClientView> {
        let mut latest = history.iter().rev();
        let last = latest.find(|operation| operation.client == self.client).cloned();
        (self.busy || last.is_some()).then_some(ClientView {
            client: self.client,
            busy: self.busy,
            target,
            attempts,
            last,
            process: "awake",
            activity: Activity::Idle,
            doing: String::new(),
        })
    }
}
