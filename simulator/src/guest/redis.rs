//! A guest's connection to a server or a sentinel. It translates between RESP and simulated commands and replies.

use alloc::collections::VecDeque;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use quorate::cluster::{CommandFlag, CommandInfo};
use quorate::resp::{Bytes, Encoder, Protocol, RequestDecoder, Value};

use super::action::{Escaped, GuestAction};
use super::journal::Request;
use super::lobby::{GuestOutput, Visit, in_network};
use crate::network::Address;
use crate::redis::payload::{Body, MESSAGE};
use crate::redis::{Fact, error, guest_write, send, text};

#[derive(Clone, Debug)]
pub(super) struct RedisEnd {
    requests: RequestDecoder,
    protocol: Protocol,
    sent: u64,
    owed: VecDeque<Owed>,
    /// The commands sent since `MULTI`, as text.
    transaction: Option<String>,
    /// The protocol error to send after the last pending reply, if the guest sent an invalid request.
    farewell: Option<String>,
}

/// A command that is waiting for its reply.
#[derive(Clone, Debug)]
struct Owed {
    blocks: bool,
    names_machines: bool,
    switches_to: Option<Protocol>,
}

impl RedisEnd {
    pub(super) fn new() -> Self {
        Self {
            requests: RequestDecoder::default(),
            protocol: Protocol::Resp2,
            sent: 0,
            owed: VecDeque::new(),
            transaction: None,
            farewell: None,
        }
    }

    pub(super) fn is_owed(&self) -> bool {
        self.owed.front().is_some_and(|owed| !owed.blocks)
    }

    pub(super) fn act(&mut self, action: &GuestAction, visit: &mut Visit<'_>) -> bool {
        match action {
            GuestAction::Connect(_) => post(Body::Connect, visit),
            GuestAction::Close => post(Body::Close, visit),
            GuestAction::Write(bytes) => self.requests.feed(bytes),
        }
        while self.farewell.is_none() {
            let argv: Vec<Bytes> = match self.requests.poll() {
                Ok(Some(request)) => request.args().map(Bytes::from).collect(),
                Ok(None) => break,
                Err(wrong) => {
                    self.farewell = Some(format!("ERR {wrong}"));
                    break;
                }
            };
            if !argv.is_empty() {
                self.command(argv, visit);
            }
        }
        *action != GuestAction::Close && self.goes_on(visit)
    }

    fn command(&mut self, argv: Vec<Bytes>, visit: &mut Visit<'_>) {
        let info = CommandInfo::find(&argv);
        let name = info.map_or("", |info| info.name);
        self.owed.push_back(Owed {
            blocks: name != "wait" && info.is_some_and(|info| info.is(CommandFlag::Blocking)),
            names_machines: name.starts_with("cluster") || matches!(name, "info" | "role"),
            switches_to: match (name, argv.get(1).map(|word| &word[..])) {
                ("hello", Some(b"3")) => Some(Protocol::Resp3),
                ("hello", Some(b"2")) | ("reset", _) => Some(Protocol::Resp2),
                _ => None,
            },
        });
        let mut text = Vec::from_iter(argv.iter().map(|word| Escaped(word).to_string())).join(" ");
        match (name, &mut self.transaction) {
            ("multi", _) => self.transaction = Some(text.clone()),
            ("exec" | "discard", queued @ Some(_)) => text = format!("{}; {text}", queued.take().unwrap_or_default()),
            (_, Some(queued)) => *queued += &format!("; {text}"),
            _ => {}
        }
        self.sent += 1;
        let request = Request {
            connection: visit.number,
            node: visit.node,
            at: visit.here.now,
            text,
        };
        visit.shared.journal.sent(guest_write(visit.number, self.sent), request);
        post(Body::Command(argv), visit);
    }

    pub(super) fn answer(&mut self, body: Body, visit: &mut Visit<'_>) -> bool {
        match body {
            Body::Accept => visit.say(GuestOutput::Connected(visit.number)),
            Body::Message(value) => self.say(&value, false, visit),
            Body::Reply(MESSAGE, value) => self.say(&value, false, visit),
            Body::Reply(_, value) => self.reply(&value, visit),
            _ => {
                visit.back_off();
                visit.say(GuestOutput::Closed(visit.number));
                return false;
            }
        }
        self.goes_on(visit)
    }

    fn reply(&mut self, value: &Value, visit: &mut Visit<'_>) {
        // A sentinel confirms each channel with a reply of its own.
        let Some(owed) = self.owed.pop_front() else {
            return self.say(value, false, visit);
        };
        let refusal = if let Value::SimpleError(reason) = value {
            text(reason)
        } else {
            String::new()
        };
        let code = refusal.split(' ').next().unwrap_or("");
        let redirect = matches!(code, "MOVED" | "ASK").then_some(&*refusal);
        match code {
            "" => self.protocol = owed.switches_to.unwrap_or(self.protocol),
            "CLUSTERDOWN" | "MASTERDOWN" | "NOREPLICAS" | "TRYAGAIN" => visit.back_off(),
            _ => {}
        }
        let write = guest_write(visit.number, self.sent - self.owed.len() as u64);
        if visit.shared.journal.answered(write, redirect) {
            visit.effects.redis.push(Fact::Acknowledged(write));
        }
        self.say(value, owed.names_machines || redirect.is_some(), visit);
    }

    fn say(&self, value: &Value, names_machines: bool, visit: &mut Visit<'_>) {
        let is_sentinel = visit.node > visit.scene.servers().len() as u64;
        let announced = (names_machines || is_sentinel).then(|| visit.shared.ports.announce(value));
        let mut encoder = Encoder::new(self.protocol);
        if let Err(wrong) = encoder.value(announced.as_ref().unwrap_or(value)) {
            // This happens for an error that contains a line break, or a subscription inside a transaction.
            return self.say(
                &error(&format!(
                    "ERR the simulated server cannot encode its reply: {}",
                    wrong.code()
                )),
                false,
                visit,
            );
        }
        visit.say(GuestOutput::Data(visit.number, encoder.take()));
    }

    fn goes_on(&self, visit: &mut Visit<'_>) -> bool {
        let Some(farewell) = self.farewell.as_ref().filter(|_| self.owed.is_empty()) else {
            return true;
        };
        self.say(&error(farewell), false, visit);
        visit.say(GuestOutput::Closed(visit.number));
        post(Body::Close, visit);
        false
    }
}

fn post(body: Body, visit: &mut Visit<'_>) {
    send(Address::Node(visit.node), in_network(visit.number), body, visit.effects);
}
