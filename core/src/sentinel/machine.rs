//! The [`Sentinel`] state machine: inputs are methods, and outputs are drained with [`Sentinel::poll`].

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use super::commands::acl::AclLog;
use super::commands::client::Connections;
use super::commands::sessions::Sessions;
use super::commands::users::Users;
use super::election::epoch::Epoch;
use super::failover::simulated_failures::SimulatedFailures;
use super::monitoring::groups::Groups;
use super::monitoring::hello_cache::HelloCache;
use super::monitoring::hostnames::Hostnames;
use super::monitoring::instance::Instances;
use super::monitoring::links::Links;
use super::monitoring::schedule::Schedule;
use super::monitoring::tilt::Tilt;
use super::outbox::{Next, Outbox};
use super::scripts::Scripts;
use super::{Address, Config, Error, Event, LinkKind, Output, ScriptExit, Trace};
use crate::random::Random;
use crate::resp::{Encoder, Protocol, Value};
use crate::secrets::debug_only;

/// A timestamp or a duration in milliseconds. The clock may start at any value and may go backwards.
pub type Millis = i64;

/// The ID of an outgoing connection. IDs are never reused.
pub type LinkId = u64;

/// The ID of a client connection, chosen by the driver.
pub type ClientId = u64;

/// The ID of a request to persist the configuration.
pub type Ticket = u64;

/// The ID of one run of a script.
pub type ScriptId = u64;

/// The timestamp of an event that has never happened: further in the past than any period.
pub(super) const NEVER: Millis = i64::MIN / 4;

/// A Redis Sentinel as a state machine without I/O. See the [module](super) for the contract.
#[derive(Clone, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(
    feature = "serde",
    serde(try_from = "super::saved::Stored", into = "super::saved::Stored")
)]
pub struct Sentinel {
    /// The global settings. `Config::masters` is empty: each group has its own.
    pub(super) config: Config,
    /// The names that `Config::masters` had, so that the removal of one can be persisted.
    pub(super) configured_masters: BTreeSet<String>,
    pub(super) epoch: Epoch,
    pub(super) groups: Groups,
    /// Each instance belongs to exactly one group, which lists it.
    pub(super) instances: Instances,
    /// Each link is used by at least one instance.
    pub(super) links: Links,
    pub(super) schedule: Schedule,
    pub(super) tilt: Tilt,
    pub(super) hostnames: Hostnames,
    pub(super) hello_cache: HelloCache,
    pub(super) simulated_failures: SimulatedFailures,
    pub(super) scripts: Scripts,
    pub(super) connections: Connections,
    pub(super) sessions: Sessions,
    pub(super) users: Users,
    pub(super) acl_log: AclLog,
    pub(super) outbox: Outbox,
    pub(super) random: Random,
    pub(super) tick_period: Millis,
    /// User and system CPU time in microseconds, if the driver reports them.
    pub(super) cpu_us: Option<(u64, u64)>,
}

debug_only!(Sentinel {});

impl Sentinel {
    /// Creates a sentinel from settings and configuration lines. `lines` are those of a configuration file, or the most
    /// recently persisted ones. If both define the same master, the lines take precedence.
    ///
    /// Applies the directives `sentinel`, `requirepass`, `user` and `maxclients`, and rejects `aclfile`, `include` and
    /// `rename-command`. [`driver_directives`](super::driver_directives) returns the others.
    ///
    /// # Errors
    /// [`Error::Config`] for an invalid setting, [`Error::Line`] for an invalid line.
    pub fn new(config: Config, lines: &[String], now: Millis) -> Result<Self, Error> {
        config.check()?;
        let seed = config.seed;
        let mut sentinel = Self {
            config,
            configured_masters: BTreeSet::new(),
            epoch: Epoch::default(),
            groups: Groups::default(),
            instances: Instances::new(),
            links: Links::new(),
            schedule: Schedule::default(),
            tilt: Tilt::new(now),
            hostnames: Hostnames::default(),
            hello_cache: HelloCache::default(),
            simulated_failures: SimulatedFailures::default(),
            scripts: Scripts::default(),
            connections: Connections::default(),
            sessions: Sessions::default(),
            users: Users::default(),
            acl_log: AclLog::default(),
            outbox: Outbox::default(),
            random: Random::new(seed),
            tick_period: 100,
            cpu_us: None,
        };
        sentinel.load(lines, now)?;
        sentinel.flush();
        sentinel.announce_masters();
        Ok(sentinel)
    }

    /// Returns the next output, or `None` if there is none or a write must be acknowledged first.
    pub fn poll(&mut self) -> Option<Output> {
        self.next_output().map(|(output, _)| output)
    }

    /// Returns the next output like [`poll`](Self::poll), with the bytes to write for an [`Output::Reply`]. The bytes
    /// are empty for other outputs.
    ///
    /// A reply is encoded in the protocol that its client used at that point, even if a pipelined `HELLO` followed.
    pub fn poll_encoded(&mut self) -> Option<(Output, Vec<u8>)> {
        let (output, protocol) = self.next_output()?;
        let Output::Reply { client, value } = &output else {
            return Some((output, Vec::new()));
        };
        let mut encoder = Encoder::new(protocol.unwrap_or_else(|| self.protocol(*client)));
        // A sentinel's own replies are always well formed.
        let _ = encoder.value(value);
        Some((output, encoder.take()))
    }

    /// Returns the next output, with its protocol if it is a reply that this release queued.
    fn next_output(&mut self) -> Option<(Output, Option<Protocol>)> {
        Some(match self.outbox.pop()? {
            Next::Output(output, protocol) => (output, protocol),
            // The lines reflect all changes so far, so one write covers several changes.
            Next::Write(ticket) => (
                Output::Persist {
                    ticket,
                    lines: self.lines(),
                },
                None,
            ),
        })
    }

    /// Appends all available outputs to `into`, like calling [`poll`](Self::poll) in a loop.
    pub fn drain(&mut self, into: &mut Vec<Output>) {
        while let Some(output) = self.poll() {
            into.push(output);
        }
    }

    // ---- inputs

    /// Runs the timers. Call this about every [`tick_period`](Self::tick_period) with the current time in milliseconds.
    ///
    /// The cost is linear in the number of instances, and small for instances with nothing due.
    pub fn tick(&mut self, now: Millis) {
        self.wait_for_disk(now.saturating_sub(self.tilt.previous_tick), now);
        self.check_tilt(now);
        self.expire_lookups(now);
        self.handle_groups(now);
        self.run_scripts(now);
        self.outbox.end_tick();
        // Randomize the period: sentinels that tick in step request votes together and split them (`sentinelTimer`).
        let hz = 10 + i64::try_from(self.random.below(10)).unwrap_or(0);
        self.tick_period = 1_000 / hz;
    }

    /// Call this when an outgoing connection is established.
    ///
    /// # Errors
    /// [`Error::UnknownLink`] if the connection has been closed in the meantime.
    pub fn connected(&mut self, link: LinkId) -> Result<(), Error> {
        self.links.find(link).map(|_| ())
    }

    /// Call this when an outgoing connection is lost or could not be established.
    ///
    /// # Errors
    /// [`Error::UnknownLink`] if the connection has been closed in the meantime.
    pub fn disconnected(&mut self, link: LinkId) -> Result<(), Error> {
        let (index, kind) = self.links.find(link)?;
        self.link_lost(index, kind);
        Ok(())
    }

    /// Processes a reply received on `link`. On a Pub/Sub link, it also accepts messages, as arrays or pushes.
    ///
    /// # Errors
    /// [`Error::UnknownLink`] if the link is not open, [`Error::UnexpectedReply`] if it has no pending command.
    pub fn reply(&mut self, link: LinkId, reply: &Value, now: Millis) -> Result<(), Error> {
        let (index, kind) = self.links.find(link)?;
        match kind {
            LinkKind::Command => self.command_reply(link, index, reply, now),
            LinkKind::PubSub => {
                self.pubsub_reply(index, reply, now);
                Ok(())
            }
        }
    }

    /// Processes the payload of a hello message received on a Pub/Sub link.
    ///
    /// # Errors
    /// [`Error::UnknownLink`] if the link is not open.
    pub fn message(&mut self, link: LinkId, payload: &[u8], now: Millis) -> Result<(), Error> {
        let (index, _) = self.links.find(link)?;
        self.pubsub_message(index, payload, now);
        Ok(())
    }

    /// Processes a command from a client. Replies are emitted as [`Output::Reply`], in command order.
    pub fn command(&mut self, client: ClientId, argv: &[&[u8]], now: Millis) {
        if !self.queue_behind_deferred(client, argv, now) {
            self.client_command(client, argv, true, now);
        }
    }

    /// Call this when a client disconnects. Drops the client's state.
    pub fn client_closed(&mut self, client: ClientId) {
        self.sessions.remove(client);
        self.connections.remove(client);
        self.hostnames.take_commands(client);
        self.outbox.forget_client(client);
    }

    /// Reports the result of an [`Output::Resolve`]: the IP address of `host`, or `None` if the lookup failed.
    pub fn resolved(&mut self, host: &str, ip: Option<&str>, now: Millis) {
        self.name_resolved(host, ip, now);
    }

    /// Call this when a script from [`Output::RunScript`] has exited or could not be started.
    ///
    /// # Errors
    /// [`Error::UnknownScript`] if the script is not running.
    pub fn script_finished(&mut self, script: ScriptId, exit: ScriptExit, now: Millis) -> Result<(), Error> {
        self.finish_script(script, exit, now)
    }

    /// Call this when the lines of an [`Output::Persist`] are durable. Releases the outputs that were held back.
    ///
    /// # Errors
    /// [`Error::UnknownTicket`] if `ticket` is not that of the write in flight.
    pub fn persisted(&mut self, ticket: Ticket) -> Result<(), Error> {
        self.outbox.write_succeeded(ticket)
    }

    /// Reports the CPU time that the process has used, in microseconds. `INFO` has a `cpu` section only after this
    /// call.
    pub fn cpu_used(&mut self, user_us: u64, system_us: u64) {
        self.cpu_us = Some((user_us, system_us));
    }

    // ---- queries

    /// Returns this sentinel's run ID.
    pub fn id(&self) -> &str {
        &self.config.id
    }

    /// Returns the current epoch, which all monitored masters share.
    pub fn current_epoch(&self) -> u64 {
        self.epoch.current
    }

    /// Returns whether the sentinel is in TILT mode: after a clock jump or a stall, it monitors but takes no action.
    pub fn in_tilt(&self) -> bool {
        self.tilt.is_on
    }

    /// Returns the delay until the next tick, from 52 to 100 ms. It is chosen at random on every tick.
    pub fn tick_period(&self) -> Millis {
        self.tick_period
    }

    /// Returns the address of the named master, like `SENTINEL GET-MASTER-ADDR-BY-NAME`, or `None` if it is not
    /// monitored.
    pub fn master_address(&self, name: &str) -> Option<&Address> {
        self.find_master(name).map(|group| self.current_address(group))
    }

    /// Returns the protocol of replies to `client`: RESP2, or RESP3 after `HELLO 3`.
    pub fn protocol(&self, client: ClientId) -> Protocol {
        match self.speaks_resp3(client) {
            true => Protocol::Resp3,
            false => Protocol::Resp2,
        }
    }

    /// Returns a hash of the sentinel's state. It is the same on every platform and in every language.
    #[cfg(feature = "serde")]
    pub fn state_hash(&self) -> u64 {
        crate::saved::hash(self)
    }

    // ---- outputs

    pub(super) fn push(&mut self, output: Output) {
        self.outbox.push(output);
    }

    pub(super) fn push_reply(&mut self, client: ClientId, value: Value) {
        let resp3 = self.speaks_resp3(client);
        self.outbox.push_reply(client, value, resp3);
    }

    /// Records a change that must be persisted before any later output is released (`sentinelFlushConfig`).
    pub(super) fn flush(&mut self) {
        self.outbox.record_change();
    }

    pub(super) fn trace(&mut self, trace: impl FnOnce(&Self) -> Trace) {
        if self.config.trace {
            let trace = trace(self);
            self.push(Output::Trace(trace));
        }
    }

    pub(super) fn event(&mut self, kind: super::reports::events::EventKind, subject: Option<usize>, message: String) {
        let master = subject.map(|index| self.groups[self.instances[index].group].config.name.clone());
        self.publish(Event {
            kind,
            message,
            level: kind.level(),
            master,
        });
    }

    /// Returns the host to announce for an address: its hostname if `announce-hostnames` is set, otherwise its IP.
    pub(super) fn announced<'a>(&self, address: &'a Address) -> &'a str {
        if self.config.announce_hostnames {
            &address.host
        } else {
            address.target()
        }
    }

    pub(super) fn own_host(&self) -> &str {
        self.config.announce_ip.as_deref().unwrap_or(&self.config.ip)
    }
}
