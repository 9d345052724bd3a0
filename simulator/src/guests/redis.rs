//! A guest's connection to a server or a sentinel. It translates between RESP and simulated commands and replies.

use alloc::collections::VecDeque;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use quorate::cluster::{CommandFlag, CommandInfo};
use quorate::resp::{Bytes, Encoder, Protocol, RequestDecoder, Value};

use super::addresses::names_machines;
use super::connections::{GuestContext, GuestOutput, network_id};
use super::journal::Request;
use super::master_name;
use super::redis_usage::{self, Tickets, Usage, error_code, purpose_of};
use super::request_filter::RequestFilter;
use super::targets::Purpose;
use crate::base::network::Address;
use crate::redis::limits::is_limit_error;
use crate::redis::payload::{Body, MESSAGE, NO_REPLY};
use crate::redis::{Fact, error, guest_write, missed_writes, send, text};
use crate::scene::action::guest::GuestAction;

#[derive(Clone, Debug)]
pub(super) struct RedisConnection {
    pub(super) filter: RequestFilter,
    requests: RequestDecoder,
    protocol: Protocol,
    sent: u64,
    pending: VecDeque<PendingCommand>,
    /// The commands sent since `MULTI`.
    transaction: Option<Vec<Vec<Bytes>>>,
    usage: Usage,
    database: u8,
    /// The protocol error to send after the last pending reply, if the guest sent an invalid request.
    protocol_error: Option<String>,
}

/// A command that is waiting for its reply.
#[derive(Clone, Debug)]
struct PendingCommand {
    name: &'static str,
    blocks: bool,
    names_machines: bool,
    /// Whether its reply may have the stand-in for a password.
    names_secrets: bool,
    switches_to: Option<Protocol>,
    selects: Option<u8>,
    /// Whether it is a write command, a script, or the `EXEC` of a transaction.
    may_write: bool,
    purpose: Purpose,
    tickets: Tickets,
}

impl RedisConnection {
    pub(crate) fn new() -> Self {
        Self {
            filter: RequestFilter::default(),
            requests: RequestDecoder::default(),
            protocol: Protocol::Resp2,
            sent: 0,
            pending: VecDeque::new(),
            transaction: None,
            usage: Usage::default(),
            database: 0,
            protocol_error: None,
        }
    }

    pub(crate) fn has_pending_reply(&self) -> bool {
        self.pending.front().is_some_and(|pending| !pending.blocks)
    }

    pub(crate) fn act(&mut self, action: &GuestAction, guest: &mut GuestContext<'_>) -> bool {
        match action {
            GuestAction::Connect(_) => send_to_node(Body::Connect, guest),
            GuestAction::Close => send_to_node(Body::Close, guest),
            GuestAction::Write(bytes) => self.requests.feed(bytes),
            GuestAction::Set(_) | GuestAction::Unread(_) => {}
        }
        while self.protocol_error.is_none() {
            let argv: Vec<Bytes> = match self.requests.poll() {
                Ok(Some(request)) => request.args().map(Bytes::from).collect(),
                Ok(None) => break,
                Err(cause) => {
                    self.protocol_error = Some(format!("ERR {cause}"));
                    break;
                }
            };
            if !argv.is_empty() {
                self.command(argv, guest);
            }
        }
        *action != GuestAction::Close && self.stays_open(guest)
    }

    fn command(&mut self, mut argv: Vec<Bytes>, guest: &mut GuestContext<'_>) {
        let info = CommandInfo::find(&argv);
        let name = info.map_or("", |info| info.name);
        guest.shared.recorded_ports.translate(name, &mut argv);
        let mut pending = PendingCommand {
            names_machines: names_machines(name),
            names_secrets: false,
            name,
            blocks: name != "wait"
                && (!name.starts_with("xread") || argv.iter().any(|word| word.eq_ignore_ascii_case(b"block")))
                && info.is_some_and(|info| info.is(CommandFlag::Blocking)),
            switches_to: match (name, argv.get(1).map(|word| &word[..])) {
                ("hello", Some(b"3")) => Some(Protocol::Resp3),
                ("hello", Some(b"2")) | ("reset", _) => Some(Protocol::Resp2),
                _ => None,
            },
            selects: match (name, &argv[1..]) {
                ("select", [number]) => text(number).parse().ok(),
                _ => (name == "reset").then_some(0),
            },
            may_write: match self.transaction {
                Some(_) => name == "exec",
                None => matches!(name, "eval" | "evalsha") || info.is_some_and(|info| info.is(CommandFlag::Write)),
            },
            purpose: purpose_of(info),
            tickets: Tickets::default(),
        };
        self.usage.database = pending.selects.unwrap_or(self.usage.database);
        pending.tickets =
            redis_usage::note_command(name, pending.blocks, pending.purpose, self.usage.database, &argv, guest);
        if pending.blocks && self.transaction.is_none() {
            pending.tickets.open_listeners(self.sent, guest);
        }
        let mut commands = Vec::from([argv.clone()]);
        match (name, &mut self.transaction) {
            ("multi", _) => self.transaction = Some(commands.clone()),
            ("exec" | "discard", queued @ Some(_)) => drop(commands.splice(..0, queued.take().unwrap_or_default())),
            (_, Some(queued)) => queued.push(argv.clone()),
            _ => {}
        }
        pending.names_secrets = commands.iter().any(|argv| guest.shared.secrets.may_be_in_reply(argv));
        self.pending.push_back(pending);
        if is_sentinel(guest)
            && let Some(name) = guest.shared.master_name.as_ref()
        {
            master_name::in_command(&mut argv, name.as_bytes());
        }
        self.sent += 1;
        let request = Request {
            connection: guest.number,
            node: guest.node,
            at: guest.shared.elapsed(guest.context.now),
            commands,
        };
        guest.shared.journal.sent(guest_write(guest.number, self.sent), request);
        send_to_node(Body::Command(argv), guest);
    }

    pub(super) fn deliver(&mut self, body: Body, guest: &mut GuestContext<'_>) -> bool {
        match body {
            Body::Accept => guest.emit(GuestOutput::Connected(guest.number)),
            Body::Message(value) => {
                redis_usage::note_confirmation(&value, guest);
                redis_usage::note_notification(&value, guest);
                self.emit_value(&value, false, guest);
            }
            Body::Reply(MESSAGE, value) => self.emit_value(&value, false, guest),
            Body::Reply(_, value) => self.reply(&value, guest),
            _ => {
                // A server has read the commands that block or stop it.
                let is_read =
                    |pending: &PendingCommand| pending.blocks || matches!(pending.name, "wait" | "shutdown" | "debug");
                guest.close(self.pending.front().is_some_and(|pending| !is_read(pending)));
                return false;
            }
        }
        self.stays_open(guest)
    }

    fn reply(&mut self, value: &Value, guest: &mut GuestContext<'_>) {
        // A sentinel confirms each channel with a reply of its own.
        let Some(pending) = self.pending.pop_front() else {
            return self.emit_value(value, false, guest);
        };
        let refusal = if let Value::SimpleError(reason) = value {
            text(reason)
        } else {
            String::new()
        };
        let code = error_code(value).unwrap_or("");
        let redirect = matches!(code, "MOVED" | "ASK").then_some(&*refusal);
        if pending.blocks {
            let position = self.sent - self.pending.len() as u64 - 1;
            pending.tickets.close_listeners(position, code.is_empty(), guest);
        }
        self.usage.note_reply(pending.name, pending.tickets, value, guest);
        match code {
            "" => {
                guest.note_success(pending.purpose);
                self.protocol = pending.switches_to.unwrap_or(self.protocol);
                self.database = pending.selects.unwrap_or(self.database);
            }
            "CLUSTERDOWN" | "LOADING" | "MASTERDOWN" | "NOREPLICAS" | "TRYAGAIN" => guest.back_off(),
            _ => {}
        }
        // The command may also belong to a module, or to a later version of Redis.
        if let Some((name, _)) = refusal
            .strip_prefix("ERR unknown command '")
            .and_then(|rest| rest.split_once('\''))
            && !is_sentinel(guest)
        {
            guest.shared.journal.unsupported(name);
        }
        if is_limit_error(&refusal) {
            guest
                .shared
                .journal
                .unsupported(&format!("{} past a limit", pending.name));
        }
        let write = guest_write(guest.number, self.sent - self.pending.len() as u64);
        if matches!(value, Value::Push(items) if items[..] == NO_REPLY) {
            return guest.shared.journal.reply_omitted(write);
        }
        if pending.may_write && code.is_empty() {
            let (servers, node, now) = (guest.scene.servers(), guest.node, guest.context.now);
            let missed = |argv: &Vec<Bytes>| missed_writes(servers, node, self.database, argv, now);
            let journal = &mut guest.shared.journal;
            journal.acknowledged(write, |request| request.commands.iter().flat_map(missed).collect());
        }
        if guest.shared.journal.answered(write, redirect) {
            if !pending.blocks {
                guest
                    .shared
                    .journal
                    .check_delay(write, guest.shared.elapsed(guest.context.now));
            }
            guest.effects.facts.redis.push(Fact::Acknowledged(write));
        }
        let revealed = pending.names_secrets.then(|| guest.shared.secrets.reveal(value));
        self.emit_value(
            revealed.as_ref().unwrap_or(value),
            pending.names_machines || redirect.is_some(),
            guest,
        );
    }

    fn emit_value(&self, value: &Value, names_machines: bool, guest: &mut GuestContext<'_>) {
        let mut announced =
            (names_machines || is_sentinel(guest)).then(|| guest.shared.ports.announce(value, guest.node));
        if is_sentinel(guest)
            && let Some(name) = guest.shared.master_name.as_ref()
        {
            announced = announced.map(|value| master_name::in_reply(&value, name.as_bytes()));
        }
        let announced = announced.or_else(|| guest.shared.ports.announce_in_transaction(value, guest.node));
        let mut encoder = Encoder::new(self.protocol);
        if let Err(cause) = crate::redis::encode_reply(announced.as_ref().unwrap_or(value), &mut encoder) {
            // This happens for an error that contains a line break.
            return self.emit_value(
                &error(&format!(
                    "ERR the simulated server cannot encode its reply: {}",
                    cause.code()
                )),
                false,
                guest,
            );
        }
        guest.emit(GuestOutput::Data(guest.number, encoder.take()));
    }

    fn stays_open(&self, guest: &mut GuestContext<'_>) -> bool {
        if !self.pending.is_empty() {
            return true;
        }
        let Some(protocol_error) = self.protocol_error.as_ref() else {
            return true;
        };
        self.emit_value(&error(protocol_error), false, guest);
        guest.emit(GuestOutput::Closed(guest.number));
        send_to_node(Body::Close, guest);
        false
    }
}

pub(super) fn is_sentinel(guest: &GuestContext<'_>) -> bool {
    guest.node > guest.scene.servers().len() as u64
}

fn send_to_node(body: Body, guest: &mut GuestContext<'_>) {
    send(Address::Node(guest.node), network_id(guest.number), body, guest.effects);
}
