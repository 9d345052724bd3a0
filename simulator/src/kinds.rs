//! The kinds of world. Each kind has a folder such as `raft`, and a variant in each enum of this file.
//!
//! Enums such as [`Setup`], [`Deed`] and [`StateView`] have to name every kind, and shared code holds them. So
//! this is the one file that imports all kinds and that the folders below them may import.
//!
//! Most of a kind's code is reachable only through its [`Scene`]. Without the feature `all-kinds`, only Raft's scene is
//! constructed, so the linker drops the others and their machines.

use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

use crate::base::config::Config;
use crate::base::error::Error;
use crate::base::message_kind::MessageKind;
use crate::base::network::Address;
use crate::base::time::{Time, parse_time};
use crate::cluster::action::ClusterAction;
use crate::cluster::config::ClusterConfig;
use crate::cluster::view::MemberView;
use crate::etcd::action::RevisionAction;
use crate::etcd::config::RevisionConfig;
use crate::etcd::view::StoreView;
use crate::raft::action::RaftAction;
use crate::raft::config::RaftConfig;
use crate::raft::view::RaftView;
use crate::redis::view::ServerView;
use crate::scene::Scene;
use crate::scene::drawing::Drawing;
use crate::scene::faults::Storm;
use crate::scene::invariant::Invariant;
use crate::sentinel::action::SentinelAction;
use crate::sentinel::config::SentinelConfig;
use crate::sentinel::view::SentinelView;
use crate::{cluster, etcd, raft, redis, sentinel};
use quorate::revision::Profile;

// The types that the accessors of `Scene` return.
pub(crate) use crate::raft::Group as RaftGroup;
pub(crate) use crate::redis::{Redis, Write};

/// Evaluates one expression for whichever kind `$value` holds. Without `all-kinds`, kinds other than Raft are never
/// constructed, and give `otherwise`.
macro_rules! of_any_kind {
    ($value:expr, $inner:ident => $body:expr, otherwise $otherwise:expr) => {
        match $value {
            Self::Raft($inner) => $body,
            #[cfg(feature = "all-kinds")]
            Self::Sentinel($inner) => $body,
            #[cfg(feature = "all-kinds")]
            Self::Cluster($inner) => $body,
            #[cfg(feature = "all-kinds")]
            Self::Revision($inner) => $body,
            #[cfg(not(feature = "all-kinds"))]
            _ => $otherwise,
        }
    };
}

/// The kind of a world: the system that it simulates.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum Kind {
    /// A Raft group, and clients of the registers that it replicates.
    Raft,
    /// Replicating Redis servers, the sentinels that monitor them, and clients that ask the sentinels for the master.
    Sentinel,
    /// The nodes of a Redis Cluster, and clients whose slot maps may be stale.
    Cluster,
    /// The members of an etcd cluster, and clients that write, queue for a lock, or watch.
    Revision,
}

impl Kind {
    /// All kinds of world.
    pub const ALL: [Self; 4] = [Self::Raft, Self::Sentinel, Self::Cluster, Self::Revision];

    /// Returns the kinds in this build: only `raft` without the feature `all-kinds`.
    fn built() -> impl Iterator<Item = Self> {
        let is_built = |kind: &Self| cfg!(feature = "all-kinds") || *kind == Self::Raft;
        Self::ALL.into_iter().filter(is_built)
    }

    /// Returns the kind's stable name, which is the same in every binding and is the first line of a script.
    pub fn name(self) -> &'static str {
        match self {
            Self::Raft => "raft",
            Self::Sentinel => "sentinel",
            Self::Cluster => "cluster",
            Self::Revision => "revision",
        }
    }

    /// Returns the kind with the given name, or `None` if this build has no such kind.
    pub fn named(name: &str) -> Option<Self> {
        Self::built().find(|kind| kind.name() == name)
    }

    /// Returns the names of the kinds in this build, for error messages.
    pub(crate) fn names() -> String {
        let names: Vec<_> = Self::built().map(Self::name).collect();
        names.join(", ")
    }

    pub(crate) fn setting_names(self) -> String {
        Vec::from_iter(self.config().all().into_iter().map(|(name, _)| name)).join(", ")
    }

    /// Returns whether this is a setting that stored scripts have, and that no longer has an effect.
    /// Without a value, only the name is checked.
    pub(crate) fn ignores_setting(self, name: &str, value: Option<&str>) -> bool {
        match (self, name) {
            (_, "rules") => matches!(value, None | Some("3" | "4" | "latest")),
            (Self::Sentinel | Self::Cluster, "client") => matches!(value, None | Some("parts" | "whole")),
            (Self::Sentinel, "check-every") => value.is_none_or(|value| parse_time(value).is_some()),
            _ => false,
        }
    }

    /// Returns the end of the error message for an unknown kind, if that is the name of a system.
    pub(crate) fn hint(name: &str) -> &'static str {
        match name {
            _ if !cfg!(feature = "all-kinds") => "",
            "etcd" => "; etcd is simulated by revision",
            "redis" => "; redis is simulated by sentinel",
            _ => "",
        }
    }

    /// Returns the kind with the given name.
    ///
    /// # Errors
    /// [`Error::UnknownKind`], whose message lists the valid names.
    pub fn find(name: &str) -> Result<Self, Error> {
        Self::named(name).ok_or_else(|| Error::UnknownKind(name.into()))
    }

    /// Returns the invariants that are checked in a world of this kind.
    pub fn invariants(self) -> &'static [Invariant] {
        match self {
            Self::Raft => &raft::invariants::ALL,
            Self::Sentinel => &sentinel::invariants::ALL,
            Self::Cluster => &cluster::invariants::ALL,
            Self::Revision => &etcd::invariants::ALL,
        }
    }

    pub(crate) fn config(self) -> Config {
        match self {
            Self::Raft => RaftConfig::default().into(),
            Self::Sentinel => SentinelConfig::default().into(),
            Self::Cluster => ClusterConfig::default().into(),
            Self::Revision => RevisionConfig::default().into(),
        }
    }

    /// Returns the questions specific to this kind, each with its number of arguments.
    pub(crate) fn questions(self) -> impl Iterator<Item = &'static (&'static str, usize)> {
        let (own, shared): (&[_], &[_]) = match self {
            Self::Raft => (&raft::questions::QUESTIONS, &[]),
            Self::Sentinel => (&sentinel::questions::QUESTIONS, &[]),
            Self::Cluster => (&cluster::questions::QUESTIONS, &[]),
            Self::Revision => (&etcd::questions::QUESTIONS, &raft::questions::QUESTIONS),
        };
        own.iter().chain(shared)
    }

    /// Returns the style of this kind's diagrams.
    pub(crate) fn drawing(self) -> &'static Drawing {
        match self {
            Self::Raft => &raft::drawing::DRAWING,
            _ if !cfg!(feature = "all-kinds") => &raft::drawing::DRAWING,
            Self::Sentinel => &sentinel::drawing::DRAWING,
            Self::Cluster => &cluster::drawing::DRAWING,
            Self::Revision => &etcd::drawing::DRAWING,
        }
    }

    /// Generates the storm for a seed.
    pub(crate) fn storm(self, seed: u64) -> Storm {
        match self {
            Self::Raft => raft::storm::draw(seed),
            Self::Sentinel => sentinel::storm::draw(seed),
            Self::Cluster => cluster::storm::draw(seed),
            Self::Revision => etcd::storm::draw(seed),
        }
    }

    /// Returns the duration of a storm.
    pub(crate) fn storm_duration(self) -> Time {
        match self {
            Self::Raft => raft::storm::DURATION,
            Self::Sentinel => sentinel::storm::DURATION,
            Self::Cluster => cluster::storm::DURATION,
            Self::Revision => etcd::storm::DURATION,
        }
    }

    /// Returns the time allowed for recovery after a storm.
    pub(crate) fn recovery_timeout(self) -> Time {
        match self {
            Self::Raft => raft::storm::RECOVERY_TIMEOUT,
            Self::Sentinel => sentinel::storm::RECOVERY_TIMEOUT,
            Self::Cluster => cluster::storm::RECOVERY_TIMEOUT,
            Self::Revision => etcd::storm::RECOVERY_TIMEOUT,
        }
    }
}

/// The kind of a world's machines, and their settings.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Setup {
    /// A Raft group.
    Raft(RaftConfig),
    /// Redis servers and sentinels.
    Sentinel(SentinelConfig),
    /// A Redis Cluster.
    Cluster(ClusterConfig),
    /// An etcd cluster.
    Revision(RevisionConfig),
}

impl Setup {
    pub(crate) fn default_raft() -> Self {
        Self::Raft(RaftConfig::default())
    }

    pub(crate) fn kind(&self) -> Kind {
        match self {
            Self::Raft(_) => Kind::Raft,
            Self::Sentinel(_) => Kind::Sentinel,
            Self::Cluster(_) => Kind::Cluster,
            Self::Revision(_) => Kind::Revision,
        }
    }

    /// Returns the version that the members of an etcd world imitate.
    pub(crate) fn profile(&self) -> Profile {
        match self {
            Self::Revision(config) => config.profile,
            _ => Profile::Latest,
        }
    }

    /// Returns the master that has a slot at the start, in a cluster.
    #[cfg(feature = "all-kinds")]
    pub(crate) fn first_owner(&self, slot: u16) -> Option<u64> {
        match self {
            Self::Cluster(config) => config.first_owner(slot),
            _ => None,
        }
    }

    pub(crate) fn set(&mut self, name: &str, value: &str) -> Result<(), Error> {
        of_any_kind!(self, config => config.set(name, value), otherwise Err(Error::UnknownSetting(name.into())))
    }

    pub(crate) fn all(&self) -> Vec<(&'static str, String)> {
        of_any_kind!(self, config => config.all(), otherwise Vec::new())
    }

    pub(crate) fn validate(&self) -> Result<(), Error> {
        Kind::find(self.kind().name())?;
        of_any_kind!(self, config => config.validate(), otherwise Ok(()))
    }

    /// Returns the number of machines.
    pub(crate) fn machines(&self) -> u64 {
        match self {
            Self::Raft(config) => config.machines(),
            Self::Sentinel(config) => config.machines(),
            Self::Cluster(config) => config.machines(),
            Self::Revision(config) => config.raft.machines(),
        }
    }

    /// Returns the number of clients that act on their own, not counting those that only write and read.
    pub(crate) fn extra_clients(&self) -> u64 {
        match self {
            Self::Revision(config) => config.extra_clients(),
            _ => 0,
        }
    }

    pub(crate) fn break_rule(&mut self, name: &str) -> Result<(), Error> {
        of_any_kind!(self, config => config.break_rule(name), otherwise Err(Error::UnknownRule(name.into())))
    }

    pub(crate) fn broken_rules(&self) -> Vec<&'static str> {
        of_any_kind!(self, config => config.broken_rules(), otherwise Vec::new())
    }
}

/// Creates the machines and clients of a world. `config` must be valid, so that this build has its kind.
pub(crate) fn scene(config: &Config) -> Box<dyn Scene> {
    match &config.setup {
        Setup::Raft(group) => Box::new(raft::Group::new(config, group)),
        #[cfg(feature = "all-kinds")]
        Setup::Sentinel(settings) => Box::new(sentinel::SentinelScene::new(config, settings)),
        #[cfg(feature = "all-kinds")]
        Setup::Cluster(settings) => Box::new(cluster::ClusterScene::new(config, settings)),
        #[cfg(feature = "all-kinds")]
        Setup::Revision(settings) => Box::new(etcd::RevisionScene::new(config, settings)),
        #[cfg(not(feature = "all-kinds"))]
        _ => Box::new(raft::Group::new(config, &RaftConfig::default())),
    }
}

/// An action that is specific to one kind of world.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Deed {
    /// An action on a member of a Raft group.
    Raft(RaftAction),
    /// An action on a Redis server or a sentinel.
    Sentinel(SentinelAction),
    /// An action on a Redis Cluster.
    Cluster(ClusterAction),
    /// An action on an etcd member or one of its clients.
    Revision(RevisionAction),
}

impl Deed {
    pub(crate) fn parse(kind: Kind, words: &[&str]) -> Option<Result<Self, String>> {
        match kind {
            Kind::Raft => RaftAction::parse(words).map(|action| action.map(Self::Raft)),
            _ if !cfg!(feature = "all-kinds") => None,
            Kind::Sentinel => SentinelAction::parse(words).map(|action| action.map(Self::Sentinel)),
            Kind::Cluster => ClusterAction::parse(words).map(|action| action.map(Self::Cluster)),
            Kind::Revision => RevisionAction::parse(words).map(|action| action.map(Self::Revision)),
        }
    }

    /// Returns the action's target, or `None` if it goes to the last client, which acts as the administrator.
    pub(crate) fn address(&self) -> Option<Address> {
        match self {
            Self::Raft(action) => Some(Address::Node(action.node())),
            Self::Sentinel(action) => Some(Address::Node(action.node())),
            Self::Cluster(action) => action.node().map(Address::Node),
            Self::Revision(action) => Some(action.address()),
        }
    }
}

impl fmt::Display for Deed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        of_any_kind!(self, action => action.fmt(f), otherwise Ok(()))
    }
}

/// The protocol state of a machine. When serialized, its fields are merged into those of the machine, and `kind` names
/// the variant.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
#[cfg_attr(feature = "serde", serde(tag = "kind", rename_all = "kebab-case"))]
#[non_exhaustive]
pub enum StateView {
    /// A member of a Raft group.
    Raft(Box<RaftView>),
    /// A Redis server in a replication group.
    Server(Box<ServerView>),
    /// A sentinel.
    Sentinel(Box<SentinelView>),
    /// A node of a Redis Cluster.
    Member(Box<MemberView>),
    /// An etcd member.
    Store(Box<StoreView>),
}

/// The contents of a message.
#[derive(Debug)]
pub(crate) enum Payload {
    Raft(raft::payload::Payload),
    Redis(redis::payload::Payload),
    Revision(etcd::payload::Payload),
}

impl Payload {
    pub(crate) fn kind(&self) -> MessageKind {
        match self {
            Self::Raft(payload) => payload.kind(),
            Self::Redis(payload) => payload.kind(),
            Self::Revision(payload) => payload.kind(),
        }
    }

    /// Returns whether the sender gets a delivery report, as from a transport that sends large messages separately.
    pub(crate) fn is_reported(&self) -> bool {
        match self {
            Self::Raft(payload) => payload.is_reported(),
            Self::Redis(_) | Self::Revision(_) => false,
        }
    }

    /// Returns the ID of the message's connection, or `None` for a datagram.
    pub(crate) fn connection(&self) -> Option<u64> {
        match self {
            Self::Raft(_) => None,
            _ if !cfg!(feature = "all-kinds") => None,
            Self::Redis(payload) => Some(payload.connection),
            Self::Revision(payload) => Some(payload.stream),
        }
    }

    /// Returns the reply that the sender gets if the receiver is down.
    pub(crate) fn reset(&self) -> Option<Self> {
        match self {
            Self::Raft(_) => None,
            _ if !cfg!(feature = "all-kinds") => None,
            Self::Redis(payload) => payload.reset().map(Self::Redis),
            Self::Revision(payload) => payload.reset().map(Self::Revision),
        }
    }
}

/// Written out so that a Raft-only build does not link the code that clones other payloads.
impl Clone for Payload {
    fn clone(&self) -> Self {
        match self {
            Self::Raft(payload) => Self::Raft(payload.clone()),
            _ if !cfg!(feature = "all-kinds") => unreachable!(),
            Self::Redis(payload) => Self::Redis(payload.clone()),
            Self::Revision(payload) => Self::Revision(payload.clone()),
        }
    }
}

impl fmt::Display for Payload {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Raft(payload) => payload.fmt(f),
            _ if !cfg!(feature = "all-kinds") => Ok(()),
            Self::Redis(payload) => payload.fmt(f),
            Self::Revision(payload) => payload.fmt(f),
        }
    }
}

/// What the machines have reported during one input, for the invariants of their kind.
#[derive(Clone, Debug, Default)]
pub(crate) struct Facts {
    pub(crate) raft: Vec<raft::Fact>,
    pub(crate) redis: Vec<redis::Fact>,
    pub(crate) sentinel: Vec<sentinel::Fact>,
    pub(crate) cluster: Vec<cluster::Fact>,
    pub(crate) revision: Vec<etcd::Fact>,
}

impl Facts {
    pub(crate) fn clear(&mut self) {
        self.raft.clear();
        self.redis.clear();
        self.sentinel.clear();
        self.cluster.clear();
        self.revision.clear();
    }

    /// Records that a client has given up a write, which it began at `since`, after too many redirects.
    pub(crate) fn add_too_many_redirects(&mut self, write: redis::Write, slot: u16, since: Time) {
        self.cluster
            .push(cluster::Fact::TooManyRedirects { write, slot, since });
    }
}

/// Returns the name of a message kind. Their numbers are unique across all kinds of world.
pub(crate) fn message_name(kind: MessageKind) -> Option<&'static str> {
    raft::payload::name(kind)
        .or_else(|| etcd::payload::name(kind))
        .or_else(|| redis::payload::name(kind))
}
