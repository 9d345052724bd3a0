//! Explains timeouts: which server was silent for how long, and whether the sentinels still name it as the master.
//!
//! Discovery stops at the first sentinel that answers. So shortly before a deadline, a survey asks all of them.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::client::connections::command_queue::{PendingRequest, RequestKind};
use crate::client::connections::connection::{Connection, Purpose, earlier};
use crate::client::connections::pending_outputs::Outbox;
use crate::client::connections::pool::Connections;
use crate::client::context::Context;
use crate::client::credentials::NO_ANSWER_YET;
use crate::client::failover::sentinel::Sentinels;
use crate::client::reports::error::Error;
use crate::client::settings::config::{Config, Servers};
use crate::cluster::Address;
use crate::resp::{View, write_command};

/// The most silent nodes that one explanation names.
const MAX_NAMED_NODES: usize = 3;

/// The sentinels' answers to the question of who the master is.
#[derive(Clone, Debug, Default)]
pub(crate) struct Survey {
    /// The earliest start of the next survey. This one is outdated some time after that.
    next_at: u64,
    asked_at: u64,
    asked: usize,
    answers: Vec<Address>,
}

impl Survey {
    fn describe(&self, master: &Address) -> String {
        let count = |address: &Address| self.answers.iter().filter(|answer| *answer == address).count();
        let (agreeing, asked) = (count(master), self.asked);
        let mut text = format!("{agreeing} of {asked} sentinels still name it");
        if let Some(other) = self.answers.iter().find(|answer| *answer != master) {
            text += &format!(", {} of them {other}", count(other));
        }
        if asked > self.answers.len() {
            text += &format!(", {} gave no answer", asked - self.answers.len());
        }
        text
    }
}

fn seconds(milliseconds: u64) -> String {
    format!("{}.{} s", milliseconds / 1_000, milliseconds % 1_000 / 100)
}

fn named_master(reply: &View<'_>) -> Option<Address> {
    let mut words = reply.items().map(|word| core::str::from_utf8(word.as_bytes()?).ok());
    Some(Address::new(words.next()??, words.next()??.parse().ok()?))
}

fn is_for_master(connection: &Connection) -> bool {
    matches!(
        connection.purpose,
        Purpose::Shared | Purpose::Dedicated | Purpose::Session(_)
    )
}

/// Returns how long before a deadline the sentinels are asked, in milliseconds.
fn survey_lead_ms(config: &Config) -> u64 {
    (config.timeout_ms / 2).clamp(1, 1_000)
}

impl Survey {
    pub(crate) fn next_tick_ms(&self, connections: &Connections, config: &Config) -> Option<u64> {
        if !connections.was_connected {
            return None;
        }
        let connections = connections.iter().filter(|other| is_for_master(other));
        let deadline = connections
            .map(|other| other.queue.next_deadline())
            .fold(None, earlier)?;
        Some(deadline.saturating_sub(survey_lead_ms(config)).max(self.next_at))
    }

    /// Asks all sentinels, if a request is about to time out.
    pub(crate) fn start(&mut self, cx: &mut Context<'_>, sentinels: &Sentinels) {
        let next_at = cx.now.saturating_add(survey_lead_ms(cx.config));
        let age = cx.now.saturating_sub(self.asked_at);
        if self.asked > 0 && age < sentinels.discovery.answer_lifetime_ms().into() {
            self.next_at = next_at;
            return;
        }
        *self = Survey {
            next_at,
            asked_at: cx.now,
            ..Survey::default()
        };
        // The timer comes from a lower bound, whose request may have been answered.
        let expires = |other: &Connection| other.queue.iter().any(|pending| pending.deadline <= next_at);
        if !cx
            .connections
            .iter()
            .any(|other| is_for_master(other) && expires(other))
        {
            return;
        }
        let mut query = Vec::new();
        write_command(
            &[b"SENTINEL", b"GET-MASTER-ADDR-BY-NAME", sentinels.name().as_bytes()],
            &mut query,
        );
        for address in sentinels.addresses() {
            self.asked += 1;
            let index = cx.connections.add(Purpose::Survey, address);
            cx.connections[index].skips_hello = true;
            cx.push_bytes(index, PendingRequest::internal(RequestKind::Survey), &query);
        }
    }

    /// Handles the decoder's last reply, which is a sentinel's answer.
    pub(crate) fn replied(&mut self, cx: &mut Context<'_>, index: usize) {
        let reply = cx.connections[index].socket.decoder.last().next();
        self.answers.extend(reply.as_ref().and_then(named_master));
        cx.connections.drain(index);
    }
}

/// The client's knowledge at the time of a timeout.
pub(crate) struct Diagnosis<'a> {
    pub(crate) config: &'a Config,
    pub(crate) now: u64,
    pub(crate) connections: &'a Connections,
    pub(crate) survey: &'a Survey,
}

impl Diagnosis<'_> {
    /// Returns when a request that has timed out began to wait.
    fn waiting_since(&self, pending: &PendingRequest) -> u64 {
        if self.config.timeout_ms > 0 && !pending.may_block {
            pending.submitted_at.min(pending.queued_at)
        } else {
            pending.queued_at
        }
    }

    /// Describes what a connection's server did while a request waited.
    fn describe_server(&self, index: usize, pending: &PendingRequest, was_sent: bool) -> String {
        let connection = &self.connections[index];
        let (address, since) = (&connection.address, self.waiting_since(pending));
        let is_master = matches!(self.config.servers, Servers::Sentinels { .. }) && is_for_master(connection);
        let role = if is_master { "master " } else { "" };
        // Earlier requests that have timed out are still in flight.
        let owed_since = if connection.queue.has_in_flight() {
            since.min(connection.last_activity)
        } else {
            since
        };
        let silence = seconds(self.now.saturating_sub(connection.last_received.max(owed_since)));
        let others = self.connections.iter().filter(|other| other.address == *address);
        let mut text = match others.map(|other| other.last_received).max() {
            _ if !was_sent && !connection.is_established() => {
                format!(
                    "no connection to {role}{address} for {}",
                    seconds(self.now.saturating_sub(since))
                )
            }
            _ if connection.last_received > since => format!("{role}{address} last sent data {silence} ago"),
            Some(latest) if latest > since => {
                let ago = seconds(self.now.saturating_sub(latest));
                format!("{role}{address} silent for {silence} on this connection, but answered another {ago} ago")
            }
            _ => format!("{role}{address} silent for {silence}"),
        };
        if is_master
            && self.survey.asked > 0
            && self.now <= self.survey.next_at.saturating_add(survey_lead_ms(self.config))
        {
            text = format!("{text}; {}", self.survey.describe(address));
        }
        text
    }

    /// Names the cluster nodes that have owed a reply for at least half of a request's wait.
    fn describe_nodes(&self, pending: &PendingRequest) -> Option<String> {
        let threshold = self.now.saturating_sub(self.waiting_since(pending)) / 2;
        let silent = self.connections.iter().filter_map(|connection| {
            let is_node = matches!(connection.purpose, Purpose::Node { .. });
            let silence = self.now.saturating_sub(connection.last_activity);
            let is_waiting = !connection.queue.is_empty() && (pending.may_block || !connection.is_dedicated());
            (is_node && is_waiting && silence >= threshold).then_some((&connection.address, silence))
        });
        let mut named: Vec<(&Address, u64)> = Vec::new();
        for (address, silence) in silent {
            if named.len() < MAX_NAMED_NODES && named.iter().all(|(other, _)| *other != address) {
                named.push((address, silence));
            }
        }
        let describe = |(address, silence): (&Address, u64)| format!("node {address} silent for {}", seconds(silence));
        named
            .into_iter()
            .map(describe)
            .reduce(|all, one| format!("{all}; {one}"))
    }

    /// Counts and reports a timeout on a connection, or else in the router. Returns the caller's error.
    pub(crate) fn record_timeout(
        &self,
        outbox: &mut Outbox,
        index: Option<usize>,
        pending: &PendingRequest,
        error: Error,
    ) -> Error {
        let seen = match index {
            // The server was not silent: it has rejected each attempt.
            Some(_) if pending.tries > 0 && matches!(error, Error::WithCause { .. }) && !error.may_be_done() => None,
            Some(index) if self.connections[index].socket.handshake.awaits_credentials => Some(NO_ANSWER_YET.into()),
            Some(index) => self
                .connections
                .was_connected
                .then(|| self.describe_server(index, pending, error.may_be_done() || pending.may_have_run)),
            // It has failed fast, without waiting for any node.
            None if self.config.fail_fast && pending.deadline > self.now => None,
            None => self.describe_nodes(pending),
        };
        let explained = match (error.clone(), seen) {
            (Error::WithCause { error, cause }, Some(seen)) => error.caused_by(format!("{seen}; {cause}")),
            (error, Some(seen)) => error.caused_by(seen),
            (error, None) => error,
        };
        outbox.record_timeout(
            index.map(|index| &self.connections[index].address),
            pending.name,
            &explained,
        );
        explained
    }
}
