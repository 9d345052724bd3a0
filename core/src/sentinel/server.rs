//! The sentinel, as one value: inputs are methods, outputs are drained with [`Sentinel::poll`].

use alloc::collections::{BTreeMap, BTreeSet, VecDeque};
use alloc::string::String;
use alloc::vec::Vec;

use super::acl::Acl;
use super::address::Address;
use super::client_command::Connections;
use super::config::Config;
use super::disk::Disk;
use super::error::Error;
use super::events::Event;
use super::heard::Heard;
use super::instance::{Group, Instance, InstanceKind};
use super::link::{Link, LinkKind};
use super::names::Lookups;
use super::scripts::Scripts;
use super::session::Session;
use super::trace::Trace;
use crate::added::{Added, Unhashed};
use crate::hash::{self, Pinned, Text, pinned, serde_names};
use crate::random::Random;
use crate::resp::{Bytes, Encoder, Protocol, Value};

/// A time, or a span of time, in milliseconds. The clock may start anywhere and go backwards.
pub type Millis = i64;

/// Names one connection. Never used again.
pub type LinkId = u64;

/// Names a client, as the driver likes.
pub type ClientId = u64;

/// Names one write.
pub type Ticket = u64;

/// Names one run of a script.
pub type ScriptId = u64;

/// The time of what has never been: longer ago than any period.
pub(super) const NEVER: Millis = i64::MIN / 4;

/// What the driver must do, or may want to know.
#[pinned]
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum Output {
    /// Open a connection. Commands for it follow at once: keep them until it stands. Say [`Sentinel::connected`] or
    /// [`Sentinel::disconnected`] when it is known what became of it.
    Connect {
        /// What the connection is called.
        link: LinkId,
        /// Where to: [`Address::target`].
        address: Address,
        /// What for.
        kind: LinkKind,
        /// What is there.
        instance: InstanceKind,
    },
    /// Close the connection. Nothing needs to be said of it again.
    Close {
        /// What it is called.
        link: LinkId,
    },
    /// Send a command. Replies are matched in the order of the commands of one link.
    Send {
        /// Over which connection.
        link: LinkId,
        /// The command and its arguments.
        argv: Vec<Bytes>,
    },
    /// Make these lines durable in place of all that were persisted before, then call [`Sentinel::persisted`] or
    /// [`Sentinel::persist_failed`]. Other outputs wait until then. They are what [`Sentinel::new`] takes;
    /// [`rewrite_config`](super::rewrite_config) puts them into a configuration file.
    Persist {
        /// What to answer with.
        ticket: Ticket,
        /// The lines, without line ends.
        lines: Vec<String>,
    },
    /// Answer a client, or tell it of a message that it has subscribed to, in the protocol that it speaks.
    /// [`Sentinel::poll_encoded`] returns the bytes to write.
    Reply {
        /// Which client.
        client: ClientId,
        /// The answer.
        value: Value,
    },
    /// Something happened that a real sentinel publishes and logs. Clients that subscribed are told with
    /// [`Reply`](Self::Reply).
    Event(Event),
    /// Run a program, and say [`Sentinel::script_finished`] when it ended.
    RunScript {
        /// What the run is called.
        script: ScriptId,
        /// The program.
        path: String,
        /// Its arguments.
        args: Vec<String>,
    },
    /// Kill a program that ran for too long. It still has to be said that it ended.
    KillScript {
        /// Which run.
        script: ScriptId,
    },
    /// Look a name up and say [`Sentinel::resolved`].
    Resolve {
        /// The name.
        host: String,
    },
    /// Stop at once: `SHUTDOWN`, or a failure that `SENTINEL SIMULATE-FAILURE` asked for (code 99).
    Exit {
        /// The exit code.
        code: u8,
    },
    /// Why something happened, or did not. Only with [`Config::trace`].
    Trace(Trace),
    /// Close a client's connection after the replies before this: `CLIENT KILL`, a deleted user, or `maxclients`. The sentinel has
    /// forgotten the client.
    CloseClient {
        /// Which client.
        client: ClientId,
    },
}

/// How a script ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum ScriptExit {
    /// With this code. 0 is success, 1 asks for another try, anything else gives up.
    Code(u8),
    /// By this signal. It is tried again.
    Signal(u8),
    /// It could not be started. It is not tried again.
    NotStarted,
}

/// A Redis Sentinel. See the [module](super) for the contract.
#[pinned(
    "Sentinel config current_epoch groups masters free_groups instances due order order_stale free_instances links
     free_links open next_link next_serial tilt tilt_start previous_time random tick_period crash_after_election
     crash_after_promotion scripts clients names heard outputs changes durable writing connections acl
     lookups disk configured_masters missing_scripts cpu_us"
)]
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Sentinel {
    pub(super) config: Config,
    pub(super) current_epoch: u64,
    /// Places of groups; those of `masters` are in use.
    pub(super) groups: Vec<Group>,
    /// The groups, in the order of their names.
    pub(super) masters: Vec<usize>,
    pub(super) free_groups: Vec<usize>,
    pub(super) instances: Vec<Instance>,
    /// When something may be to do for each instance, unless something happens to it before. Apart from them, so that a tick
    /// reads little memory.
    pub(super) due: Vec<Millis>,
    /// The instances as a tick goes through them: group by group, the master, its replicas, the other sentinels.
    pub(super) order: Vec<usize>,
    /// Instances have come or gone since that order was made.
    pub(super) order_stale: bool,
    pub(super) free_instances: Vec<usize>,
    pub(super) links: Vec<Link>,
    pub(super) free_links: Vec<usize>,
    /// The open connections, in the order of their names.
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
    /// The names that were asked for, and what is known of them.
    pub(super) names: BTreeMap<String, Option<String>>,
    #[cfg_attr(feature = "serde", serde(skip))]
    pub(super) heard: Heard,
    pub(super) outputs: VecDeque<Item>,
    /// How often something changed that must be durable.
    changes: u64,
    /// How many of these changes are.
    pub(super) durable: u64,
    /// Up to which of them a write is under way.
    pub(super) writing: Option<u64>,
    #[cfg_attr(feature = "serde", serde(default))]
    pub(super) connections: Added<Unhashed<Connections>, 4>,
    #[cfg_attr(feature = "serde", serde(default))]
    pub(super) acl: Added<Acl, 4>,
    #[cfg_attr(feature = "serde", serde(default))]
    pub(super) lookups: Added<Unhashed<Lookups>, 4>,
    #[cfg_attr(feature = "serde", serde(default))]
    pub(super) disk: Added<Unhashed<Disk>, 4>,
    /// The names of [`Config::masters`].
    #[cfg_attr(feature = "serde", serde(default))]
    pub(super) configured_masters: Added<Unhashed<BTreeSet<String>>, 4>,
    /// The scripts that the next command must not set.
    #[cfg_attr(feature = "serde", serde(default))]
    pub(super) missing_scripts: Added<Vec<String>, 4>,
    /// User and system time, if the driver reports them.
    #[cfg_attr(feature = "serde", serde(default))]
    pub(super) cpu_us: Added<Unhashed<Option<(u64, u64)>>, 4>,
}

/// What waits to be given out.
#[serde_names("Output, Barrier, Reply client value resp3")]
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) enum Item {
    Output(Output),
    /// What follows must wait until this change is durable.
    Barrier(u64),
    /// An [`Output::Reply`] with the protocol that the client used at the time. A later `HELLO` must not change it.
    Reply {
        client: ClientId,
        value: Value,
        resp3: bool,
    },
}

impl Pinned for Item {
    fn write(&self, text: &mut Text) {
        match self {
            Self::Output(output) => text.tuple("Output", &[output]),
            Self::Barrier(change) => text.tuple("Barrier", &[change]),
            // Earlier releases queued replies as plain outputs, and the hash must not change.
            Self::Reply { client, value, .. } => {
                let (client, value) = (*client, value.clone());
                text.tuple("Output", &[&Output::Reply { client, value }]);
            }
        }
    }
}

impl Sentinel {
    /// Makes a sentinel that monitors what the settings name and what the lines say: those of a configuration file, or those that
    /// were persisted last. Where both know a master, what the lines say holds.
    ///
    /// It applies the directives `sentinel`, `requirepass`, `user` and `maxclients`, and refuses `aclfile`, `include` and
    /// `rename-command`. [`driver_directives`](super::driver_directives) returns the others.
    ///
    /// # Errors
    /// [`Error::Config`], [`Error::Line`].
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
            heard: Heard::default(),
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

    /// The next thing to do, or `None` when there is nothing, or when a write must be answered first.
    pub fn poll(&mut self) -> Option<Output> {
        self.next_output().map(|(output, _)| output)
    }

    /// As [`poll`](Self::poll), but also returns the bytes to write for an [`Output::Reply`]. They are empty for other
    /// outputs.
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
        // The lines tell of all changes up to now, so that one write serves several.
        self.writing = Some(self.changes);
        let (ticket, lines) = (self.changes, self.lines());
        Some((Output::Persist { ticket, lines }, None))
    }

    /// Appends all outputs to `into`: one call for a loop of them.
    pub fn drain(&mut self, into: &mut Vec<Output>) {
        while let Some(output) = self.poll() {
            into.push(output);
        }
    }

    // ---- inputs

    /// The clock reads `now`. To be called about every [`tick_period`](Self::tick_period). Cost: linear in the instances, and low
    /// for those for which nothing is due.
    pub fn tick(&mut self, now: Millis) {
        self.wait_for_disk(now.saturating_sub(self.previous_time), now);
        self.check_tilt(now);
        self.expire_lookups(now);
        self.handle_groups(now);
        self.run_scripts(now);
        self.note_outstanding_write();
        // Sentinels that tick together ask for votes together, and nobody wins (`sentinelTimer`).
        let hz = 10 + i64::try_from(self.random.below(10)).unwrap_or(0);
        self.tick_period = 1_000 / hz;
    }

    /// The connection stands.
    ///
    /// # Errors
    /// [`Error::UnknownLink`] for one that was closed meanwhile.
    pub fn connected(&mut self, link: LinkId) -> Result<(), Error> {
        self.find_link(link).map(|_| ())
    }

    /// The connection is gone, or did not come about.
    ///
    /// # Errors
    /// [`Error::UnknownLink`] for one that was closed meanwhile.
    pub fn disconnected(&mut self, link: LinkId) -> Result<(), Error> {
        let (index, kind) = self.find_link(link)?;
        self.link_lost(index, kind);
        Ok(())
    }

    /// A reply came. On a subscription's link, messages may come this way too, as arrays or pushes.
    ///
    /// # Errors
    /// [`Error::UnknownLink`], [`Error::UnexpectedReply`].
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

    /// A message came over a subscription.
    ///
    /// # Errors
    /// [`Error::UnknownLink`].
    pub fn message(&mut self, link: LinkId, payload: &[u8], now: Millis) -> Result<(), Error> {
        let (index, _) = self.find_link(link)?;
        self.pubsub_message(index, payload, now);
        Ok(())
    }

    /// A client sent a command. It is answered with [`Output::Reply`], in order.
    pub fn command(&mut self, client: ClientId, argv: &[&[u8]], now: Millis) {
        if !self.queue_behind_deferred(client, argv, now) {
            self.client_command(client, argv, true, now);
        }
    }

    /// A client is gone.
    pub fn client_closed(&mut self, client: ClientId) {
        self.clients.remove(&client);
        self.connections.open.remove(&client);
        self.lookups.waiting.remove(&client);
        self.disk.unsaved.remove(&client);
    }

    /// A name was looked up: an IP address, or `None` if there is none.
    pub fn resolved(&mut self, host: &str, ip: Option<&str>, now: Millis) {
        self.name_resolved(host, ip, now);
    }

    /// A script ended.
    ///
    /// # Errors
    /// [`Error::UnknownScript`].
    pub fn script_finished(&mut self, script: ScriptId, exit: ScriptExit, now: Millis) -> Result<(), Error> {
        self.finish_script(script, exit, now)
    }

    /// The lines of that ticket are durable.
    ///
    /// # Errors
    /// [`Error::UnknownTicket`].
    pub fn persisted(&mut self, ticket: Ticket) -> Result<(), Error> {
        self.check_ticket(ticket)?;
        self.disk.unsaved.retain(|_, change| *change > ticket);
        self.writing = None;
        self.durable = ticket;
        Ok(())
    }

    // ---- questions

    /// The run id.
    pub fn id(&self) -> &str {
        &self.config.id
    }

    /// The epoch that all masters share.
    pub fn current_epoch(&self) -> u64 {
        self.current_epoch
    }

    /// Whether time is not believed at present, so that nothing is done.
    pub fn in_tilt(&self) -> bool {
        self.tilt
    }

    /// How long to wait for the next tick, in milliseconds: 52 to 100, drawn anew at each.
    pub fn tick_period(&self) -> Millis {
        self.tick_period
    }

    /// Where the master of that name is, as `SENTINEL GET-MASTER-ADDR-BY-NAME` says it.
    pub fn master_address(&self, name: &str) -> Option<&Address> {
        self.find_master(name).map(|group| self.current_address(group))
    }

    /// What the answers to that client are written in: RESP3 once it said `HELLO 3`.
    pub fn protocol(&self, client: ClientId) -> Protocol {
        match self.speaks_resp3(client) {
            true => Protocol::Resp3,
            false => Protocol::Resp2,
        }
    }

    /// A hash of everything that the sentinel knows, the same on every platform and in every language.
    pub fn state_hash(&self) -> u64 {
        hash::of_text(self)
    }

    // ---- outputs

    pub(super) fn push(&mut self, output: Output) {
        self.outputs.push_back(Item::Output(output));
    }

    pub(super) fn push_reply(&mut self, client: ClientId, value: Value) {
        let resp3 = self.speaks_resp3(client);
        self.outputs.push_back(Item::Reply { client, value, resp3 });
    }

    /// Something changed that must be durable before anything else leaves (`sentinelFlushConfig`).
    pub(super) fn flush(&mut self) {
        self.changes += 1;
        self.outputs.push_back(Item::Barrier(self.changes));
    }

    /// How often something changed that must be durable.
    pub(super) fn changes(&self) -> u64 {
        self.changes
    }

    /// Takes back what was not given out for that connection. Says whether the request to open it was among it.
    pub(super) fn retract(&mut self, gone: LinkId) -> bool {
        let mut unopened = false;
        self.outputs.retain(|item| match item {
            Item::Output(Output::Connect { link, .. }) if *link == gone => {
                unopened = true;
                false
            }
            Item::Output(Output::Send { link, .. }) => *link != gone,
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

    pub(super) fn event(&mut self, kind: super::events::EventKind, about: Option<usize>, message: String) {
        let master = about.map(|index| self.groups[self.instances[index].group].config.name.clone());
        self.publish(Event {
            kind,
            message,
            level: kind.level(),
            master,
        });
    }

    /// The name of the host as it is told to others.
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
