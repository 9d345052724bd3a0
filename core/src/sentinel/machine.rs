//! The [`Sentinel`] state machine: inputs are methods, and outputs are drained with [`Sentinel::poll`].

use alloc::collections::{BTreeMap, BTreeSet, VecDeque};
use alloc::string::String;
use alloc::vec::Vec;

use super::address::Address;
use super::commands::client::Connections;
use super::commands::sessions::Session;
use super::commands::users::Acl;
use super::configuration::disk::Disk;
use super::configuration::settings::Config;
use super::monitoring::hello_cache::HelloCache;
use super::monitoring::hostnames::Lookups;
use super::monitoring::instance::{Group, Instance, InstanceKind};
use super::monitoring::links::{Link, LinkKind};
use super::reports::error::Error;
use super::reports::events::Event;
use super::reports::trace::Trace;
use super::scripts::Scripts;
use crate::added::Added;
use crate::random::Random;
use crate::resp::{Bytes, Encoder, Protocol, Value};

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

/// An action for the driver to carry out, or a notification for it.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum Output {
    /// A request to open a connection. Commands for it follow immediately: buffer them until it is established. Report
    /// the result with [`Sentinel::connected`] or [`Sentinel::disconnected`].
    Connect {
        /// The ID of the new connection.
        link: LinkId,
        /// The address of the instance. Connect to its [`Address::target`].
        address: Address,
        /// The purpose of the connection: commands or Pub/Sub.
        kind: LinkKind,
        /// The kind of instance at the address: a master, a replica or a sentinel.
        instance: InstanceKind,
    },
    /// A request to close a connection. Do not report it as disconnected afterwards.
    Close {
        /// The ID of the connection to close.
        link: LinkId,
    },
    /// A request to send a command. Replies are matched to the commands of a connection in order.
    Send {
        /// The ID of the connection to send on.
        link: LinkId,
        /// The command and its arguments.
        argv: Vec<Bytes>,
    },
    /// A request to durably replace all previously persisted configuration lines with these. Afterwards, call
    /// [`Sentinel::persisted`] or [`Sentinel::persist_failed`]. Other outputs are held back until then.
    ///
    /// Pass the lines to [`Sentinel::new`] after a restart. [`rewrite_config`](super::rewrite_config) merges them into
    /// a configuration file.
    Persist {
        /// The ID with which to acknowledge this write.
        ticket: Ticket,
        /// The configuration lines, without line endings.
        lines: Vec<String>,
    },
    /// A reply or a Pub/Sub message to send to a client, in the client's RESP version. [`Sentinel::poll_encoded`]
    /// returns the bytes to write.
    Reply {
        /// The ID of the client to send to.
        client: ClientId,
        /// The reply or message.
        value: Value,
    },
    /// An event that a real sentinel would publish and log, such as `+sdown`. Subscribed clients receive it through a
    /// separate [`Reply`](Self::Reply).
    Event(Event),
    /// A request to run a script. Call [`Sentinel::script_finished`] when it exits.
    RunScript {
        /// The ID of this run.
        script: ScriptId,
        /// The path of the executable.
        path: String,
        /// The command-line arguments, without the path.
        args: Vec<String>,
    },
    /// A request to kill a script that has timed out. Its exit must still be reported with
    /// [`Sentinel::script_finished`].
    KillScript {
        /// The ID of the run to kill.
        script: ScriptId,
    },
    /// A request to resolve a hostname. Report the result with [`Sentinel::resolved`].
    Resolve {
        /// The hostname to resolve.
        host: String,
    },
    /// A request to exit immediately, after `SHUTDOWN` or for a crash set up by `SENTINEL SIMULATE-FAILURE`.
    Exit {
        /// The exit code: 0 for `SHUTDOWN`, 99 for a simulated crash.
        code: u8,
    },
    /// A diagnostic that explains a decision. Emitted only if [`Config::trace`] is set.
    Trace(Trace),
    /// A request to close a client's connection once the preceding replies are sent. The cause is `CLIENT KILL`, a
    /// deleted user or `maxclients`. The sentinel has already dropped the client's state.
    CloseClient {
        /// The ID of the client to disconnect.
        client: ClientId,
    },
}

/// The exit status of a script.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum ScriptExit {
    /// An exit with this code: 0 is success, 1 requests a retry, and any other code fails without a retry.
    Code(u8),
    /// Termination by this signal. The script is retried.
    Signal(u8),
    /// A failure to start the script. It is not retried.
    NotStarted,
}

/// A Redis Sentinel as a state machine without I/O. See the [module](super) for the contract.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Sentinel {
    pub(super) config: Config,
    pub(super) current_epoch: u64,
    /// Storage for groups. Only the indexes in `masters` are in use.
    pub(super) groups: Vec<Group>,
    /// The indexes of the live groups, sorted by master name.
    pub(super) masters: Vec<usize>,
    pub(super) free_groups: Vec<usize>,
    pub(super) instances: Vec<Instance>,
    /// For each instance, the earliest time at which it may need handling, unless an input affects it first. Kept apart
    /// from `instances` so that a tick reads little memory.
    pub(super) due: Vec<Millis>,
    /// The order in which a tick visits instances: for each group, the master, its replicas, then the other sentinels.
    pub(super) order: Vec<usize>,
    /// Whether instances have been added, removed or renamed since `order` was built.
    pub(super) order_stale: bool,
    pub(super) free_instances: Vec<usize>,
    pub(super) links: Vec<Link>,
    pub(super) free_links: Vec<usize>,
    /// The open connections, sorted by ID, each with the index of its link.
    pub(super) open: Vec<(LinkId, usize, LinkKind)>,
    pub(super) next_link: LinkId,
    pub(super) next_serial: u64,
    pub(super) tilt: bool,
    pub(super) tilt_start: Millis,
    pub(super) previous_time: Millis,
    pub(super) random: Random,
    pub(super) tick_period: Millis,
    pub(super) crash_after_election: bool,
    pub(super) crash_after_promotion: bool,
    pub(super) scripts: Scripts,
    pub(super) clients: BTreeMap<ClientId, Session>,
    /// The hostnames that have been looked up, with their IP addresses if resolved.
    pub(super) names: BTreeMap<String, Option<String>>,
    #[cfg_attr(feature = "serde", serde(skip))]
    #[cfg_attr(feature = "serde", serde(rename = "heard"))]
    pub(super) hello_cache: HelloCache,
    pub(super) outputs: VecDeque<Item>,
    /// The number of changes to durable state so far.
    changes: u64,
    /// The number of those changes that have been persisted.
    pub(super) durable: u64,
    /// The value of `changes` that the write in flight covers.
    pub(super) writing: Option<u64>,
    #[cfg_attr(feature = "serde", serde(default))]
    pub(super) connections: Added<Connections, 4>,
    #[cfg_attr(feature = "serde", serde(default))]
    pub(super) acl: Added<Acl, 4>,
    #[cfg_attr(feature = "serde", serde(default))]
    pub(super) lookups: Added<Lookups, 4>,
    #[cfg_attr(feature = "serde", serde(default))]
    pub(super) disk: Added<Disk, 4>,
    /// The names of [`Config::masters`].
    #[cfg_attr(feature = "serde", serde(default))]
    pub(super) configured_masters: Added<BTreeSet<String>, 4>,
    /// The script paths that the driver reported as missing. The next command must not set them.
    #[cfg_attr(feature = "serde", serde(default))]
    pub(super) missing_scripts: Added<Vec<String>, 4>,
    /// User and system CPU time in microseconds, if the driver reports them.
    #[cfg_attr(feature = "serde", serde(default))]
    pub(super) cpu_us: Added<Option<(u64, u64)>, 4>,
}

/// An entry of the output queue.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) enum Item {
    Output(Output),
    /// Later entries must wait until this change is durable.
    Barrier(u64),
    /// An [`Output::Reply`] with the protocol that the client used at the time. A later `HELLO` must not change it.
    Reply {
        client: ClientId,
        value: Value,
        resp3: bool,
    },
}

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
            current_epoch: 0,
            groups: Vec::new(),
            masters: Vec::new(),
            free_groups: Vec::new(),
            instances: Vec::new(),
            due: Vec::new(),
            order: Vec::new(),
            order_stale: false,
            free_instances: Vec::new(),
            links: Vec::new(),
            free_links: Vec::new(),
            open: Vec::new(),
            next_link: 1,
            next_serial: 1,
            tilt: false,
            tilt_start: NEVER,
            previous_time: now,
            random: Random::new(seed),
            tick_period: 100,
            crash_after_election: false,
            crash_after_promotion: false,
            scripts: Scripts::default(),
            clients: BTreeMap::new(),
            connections: Added::default(),
            acl: Added::default(),
            lookups: Added::default(),
            disk: Added::default(),
            configured_masters: Added::default(),
            missing_scripts: Added::default(),
            cpu_us: Added::default(),
            names: BTreeMap::new(),
            hello_cache: HelloCache::default(),
            outputs: VecDeque::new(),
            changes: 0,
            durable: 0,
            writing: None,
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
        while !matches!(self.outputs.front()?, Item::Barrier(change) if *change > self.durable) {
            match self.outputs.pop_front()? {
                Item::Output(output) => return Some((output, None)),
                Item::Reply { client, value, resp3 } => {
                    let protocol = if resp3 { Protocol::Resp3 } else { Protocol::Resp2 };
                    return Some((Output::Reply { client, value }, Some(protocol)));
                }
                Item::Barrier(_) => {}
            }
        }
        if self.writing.is_some() {
            return None;
        }
        // The lines reflect all changes so far, so one write covers several changes.
        self.writing = Some(self.changes);
        let (ticket, lines) = (self.changes, self.lines());
        Some((Output::Persist { ticket, lines }, None))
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
        self.wait_for_disk(now.saturating_sub(self.previous_time), now);
        self.check_tilt(now);
        self.expire_lookups(now);
        self.handle_groups(now);
        self.run_scripts(now);
        self.note_outstanding_write();
        // Randomize the period: sentinels that tick in step request votes together and split them (`sentinelTimer`).
        let hz = 10 + i64::try_from(self.random.below(10)).unwrap_or(0);
        self.tick_period = 1_000 / hz;
    }

    /// Call this when an outgoing connection is established.
    ///
    /// # Errors
    /// [`Error::UnknownLink`] if the connection has been closed in the meantime.
    pub fn connected(&mut self, link: LinkId) -> Result<(), Error> {
        self.find_link(link).map(|_| ())
    }

    /// Call this when an outgoing connection is lost or could not be established.
    ///
    /// # Errors
    /// [`Error::UnknownLink`] if the connection has been closed in the meantime.
    pub fn disconnected(&mut self, link: LinkId) -> Result<(), Error> {
        let (index, kind) = self.find_link(link)?;
        self.link_lost(index, kind);
        Ok(())
    }

    /// Processes a reply received on `link`. On a Pub/Sub link, it also accepts messages, as arrays or pushes.
    ///
    /// # Errors
    /// [`Error::UnknownLink`] if the link is not open, [`Error::UnexpectedReply`] if it has no pending command.
    pub fn reply(&mut self, link: LinkId, reply: &Value, now: Millis) -> Result<(), Error> {
        let (index, kind) = self.find_link(link)?;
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
        let (index, _) = self.find_link(link)?;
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
        self.clients.remove(&client);
        self.connections.open.remove(&client);
        self.lookups.waiting.remove(&client);
        self.disk.unsaved.remove(&client);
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
        self.check_ticket(ticket)?;
        self.disk.unsaved.retain(|_, change| *change > ticket);
        self.writing = None;
        self.durable = ticket;
        Ok(())
    }

    // ---- queries

    /// Returns this sentinel's run ID.
    pub fn id(&self) -> &str {
        &self.config.id
    }

    /// Returns the current epoch, which all monitored masters share.
    pub fn current_epoch(&self) -> u64 {
        self.current_epoch
    }

    /// Returns whether the sentinel is in TILT mode: after a clock jump or a stall, it monitors but takes no action.
    pub fn in_tilt(&self) -> bool {
        self.tilt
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
        self.outputs.push_back(Item::Output(output));
    }

    pub(super) fn push_reply(&mut self, client: ClientId, value: Value) {
        let resp3 = self.speaks_resp3(client);
        self.outputs.push_back(Item::Reply { client, value, resp3 });
    }

    /// Records a change that must be persisted before any later output is released (`sentinelFlushConfig`).
    pub(super) fn flush(&mut self) {
        self.changes += 1;
        self.outputs.push_back(Item::Barrier(self.changes));
    }

    /// Returns the number of changes to durable state so far.
    pub(super) fn changes(&self) -> u64 {
        self.changes
    }

    /// Removes the queued `Connect` and `Send` outputs of a connection. Returns whether its `Connect` was still queued.
    pub(super) fn retract(&mut self, closed: LinkId) -> bool {
        let mut unopened = false;
        self.outputs.retain(|item| match item {
            Item::Output(Output::Connect { link, .. }) if *link == closed => {
                unopened = true;
                false
            }
            Item::Output(Output::Send { link, .. }) => *link != closed,
            _ => true,
        });
        unopened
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
