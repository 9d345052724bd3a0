//! The kinds of worlds. A kind is a folder like `raft`, a variant of each enum in this file, and of those of what is passed around:
//! [`Payload`](crate::payload::Payload), [`Action`](crate::Action), [`StateView`](crate::StateView). All else is the same for all.
//!
//! What a kind weighs hangs on its [`Scene`]: where the feature `all-kinds` is off, only that of Raft is ever made, and a linker drops the
//! others with their machines.

use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec::Vec;

use crate::cluster;
use crate::cluster::config::ClusterConfig;
use crate::config::Config;
use crate::error::Error;
use crate::invariant::Invariant;
use crate::raft;
use crate::raft::config::RaftConfig;
use crate::revision;
use crate::revision::config::{RevisionConfig, RevisionExtras};
use crate::scene::Scene;
use crate::sentinel;
use crate::sentinel::config::SentinelConfig;
use crate::storm::Storm;
use crate::time::Time;

/// Does the same with what any kind has of its own. Where `all-kinds` is off there is only Raft, and `otherwise` for what nobody made.
macro_rules! of_any_kind {
    ($value:expr, $own:ident => $does:expr, otherwise $otherwise:expr) => {
        match $value {
            Self::Raft($own) => $does,
            #[cfg(feature = "all-kinds")]
            Self::Sentinel($own) => $does,
            #[cfg(feature = "all-kinds")]
            Self::Cluster($own) => $does,
            #[cfg(feature = "all-kinds")]
            Self::Revision($own) => $does,
            #[cfg(not(feature = "all-kinds"))]
            _ => $otherwise,
        }
    };
}
pub(crate) use of_any_kind;

/// What kind of machines a world has.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum Kind {
    /// Members of a Raft group, and clients of the registers that it keeps.
    Raft,
    /// Servers that replicate, the sentinels that watch them, and clients that ask those where to write.
    Sentinel,
    /// Servers that share the slots of a cluster, and clients that know more or less which has what.
    Cluster,
    /// Members of etcd, and clients that write, queue for a lock, or watch.
    Revision,
}

impl Kind {
    /// All of them.
    pub const ALL: [Self; 4] = [Self::Raft, Self::Sentinel, Self::Cluster, Self::Revision];

    /// Those that this build has: `raft` alone without the feature `all-kinds`.
    fn built() -> impl Iterator<Item = Self> {
        let is_built = |kind: &Self| cfg!(feature = "all-kinds") || *kind == Self::Raft;
        Self::ALL.into_iter().filter(is_built)
    }

    /// A stable name, the same in every binding: the first line of a script.
    pub fn name(self) -> &'static str {
        match self {
            Self::Raft => "raft",
            Self::Sentinel => "sentinel",
            Self::Cluster => "cluster",
            Self::Revision => "revision",
        }
    }

    /// The kind of that name.
    pub fn named(name: &str) -> Option<Self> {
        Self::built().find(|kind| kind.name() == name)
    }

    /// The names of all, for people.
    pub(crate) fn names() -> String {
        let names: Vec<_> = Self::built().map(Self::name).collect();
        names.join(", ")
    }

    /// The kind of that name.
    ///
    /// # Errors
    /// [`Error::UnknownKind`], which names those that there are.
    pub fn find(name: &str) -> Result<Self, Error> {
        Self::named(name).ok_or_else(|| Error::UnknownKind(name.into()))
    }

    /// What must hold in a world of this kind.
    pub fn invariants(self) -> &'static [Invariant] {
        match self {
            Self::Raft => &raft::invariants::ALL,
            Self::Sentinel => &sentinel::invariants::ALL,
            Self::Cluster => &cluster::invariants::ALL,
            Self::Revision => &revision::invariants::ALL,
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

    /// What can be asked beside what can be asked of any world, and how many arguments it takes.
    pub(crate) fn questions(self) -> impl Iterator<Item = &'static (&'static str, usize)> {
        let (own, shared): (&[_], &[_]) = match self {
            Self::Raft => (&raft::questions::QUESTIONS, &[]),
            Self::Sentinel => (&sentinel::questions::QUESTIONS, &[]),
            Self::Cluster => (&cluster::questions::QUESTIONS, &[]),
            Self::Revision => (&revision::questions::QUESTIONS, &raft::questions::QUESTIONS),
        };
        own.iter().chain(shared)
    }

    /// How things look in diagrams.
    pub(crate) fn drawing(self) -> &'static Drawing {
        match self {
            Self::Raft => &raft::drawing::DRAWING,
            Self::Sentinel => &sentinel::drawing::DRAWING,
            Self::Cluster => &cluster::drawing::DRAWING,
            Self::Revision => &revision::drawing::DRAWING,
        }
    }

    /// The storm of a seed.
    pub(crate) fn storm(self, seed: u64) -> Storm {
        match self {
            Self::Raft => raft::storm::draw(seed),
            Self::Sentinel => sentinel::storm::draw(seed),
            Self::Cluster => cluster::storm::draw(seed),
            Self::Revision => revision::storm::draw(seed),
        }
    }

    /// How long a storm lasts.
    pub(crate) fn storm_lasts(self) -> Time {
        match self {
            Self::Raft => raft::storm::LASTS,
            Self::Sentinel => sentinel::storm::LASTS,
            Self::Cluster => cluster::storm::LASTS,
            Self::Revision => revision::storm::LASTS,
        }
    }

    /// How long it may take in the calm behind it until everything is right.
    pub(crate) fn patience(self) -> Time {
        match self {
            Self::Raft => raft::storm::PATIENCE,
            Self::Sentinel => sentinel::storm::PATIENCE,
            Self::Cluster => cluster::storm::PATIENCE,
            Self::Revision => revision::storm::PATIENCE,
        }
    }
}

/// How things look in diagrams.
pub(crate) struct Drawing {
    /// How the lane of a machine is drawn, by its role; by `""` when it has just started.
    pub(crate) lane: fn(&str) -> char,
    /// What an arrow says of a message, by its kind and text.
    pub(crate) label: fn(&str, &str) -> String,
    /// Whether a message is one of those that are counted and not drawn.
    pub(crate) is_quiet: fn(&str) -> bool,
    /// What those are.
    pub(crate) quiet: &'static str,
    /// Whether what a machine tells of is marked in its lane: not where its answers say the same.
    pub(crate) is_marked: fn(&str) -> bool,
}

/// What kind of machines a world has, and their settings.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Setup {
    /// A Raft group.
    Raft(RaftConfig),
    /// Servers and sentinels.
    Sentinel(SentinelConfig),
    /// Members of a cluster.
    Cluster(ClusterConfig),
    /// Members of etcd.
    Revision(RevisionConfig),
    /// The same with more settings.
    RevisionExtras(RevisionExtras),
    /// One of those with servers, whose clients are whole ones: the setting `client`.
    WholeClients(Box<Setup>),
    /// Any other, whose machines delay and lose all that their contract allows: `driver worst`.
    WorstDriver(Box<Setup>),
}

/// The same for settings, of which one kind has more.
macro_rules! of_any_setup {
    ($value:expr, $own:ident => $does:expr, otherwise $otherwise:expr) => {
        match $value {
            Self::Raft($own) => $does,
            #[cfg(feature = "all-kinds")]
            Self::Sentinel($own) => $does,
            #[cfg(feature = "all-kinds")]
            Self::Cluster($own) => $does,
            #[cfg(feature = "all-kinds")]
            Self::Revision($own) => $does,
            #[cfg(feature = "all-kinds")]
            Self::RevisionExtras($own) => $does,
            #[cfg(feature = "all-kinds")]
            Self::WholeClients($own) => $does,
            Self::WorstDriver($own) => $does,
            #[cfg(not(feature = "all-kinds"))]
            _ => $otherwise,
        }
    };
}

/// The setting that says what clients of servers are: `parts`, a router or a discovery with connections of the world's own, as in the first worlds; or
/// `whole`, a [`quorate::client::Client`].
const CLIENT: &str = "client";

/// The setting that chooses between a prompt driver and the worst one that its contract allows.
const DRIVER: &str = "driver";

impl Setup {
    fn has_servers(&self) -> bool {
        matches!(self.kind(), Kind::Sentinel | Kind::Cluster)
    }

    fn set_client(&mut self, value: &str) -> Result<(), Error> {
        let invalid = || Error::InvalidValue {
            name: CLIENT.into(),
            value: value.into(),
        };
        *self = match (value, self.clone()) {
            ("parts", Self::WholeClients(setup)) => *setup,
            ("parts", setup) | ("whole", setup @ Self::WholeClients(_)) => setup,
            ("whole", setup) => Self::WholeClients(setup.into()),
            _ => return Err(invalid()),
        };
        Ok(())
    }

    pub(crate) fn kind(&self) -> Kind {
        match self {
            Self::Raft(_) => Kind::Raft,
            Self::Sentinel(_) => Kind::Sentinel,
            Self::Cluster(_) => Kind::Cluster,
            Self::Revision(_) | Self::RevisionExtras(_) => Kind::Revision,
            Self::WholeClients(setup) | Self::WorstDriver(setup) => setup.kind(),
        }
    }

    pub(crate) fn has_worst_driver(&self) -> bool {
        matches!(self, Self::WorstDriver(_))
    }

    fn without_worst_driver(&self) -> &Self {
        match self {
            Self::WorstDriver(setup) => setup.without_worst_driver(),
            setup => setup,
        }
    }

    pub(crate) fn set_worst_driver(&mut self, is_worst: bool) {
        let setup = self.without_worst_driver().clone();
        *self = if is_worst {
            Self::WorstDriver(setup.into())
        } else {
            setup
        };
    }

    pub(crate) fn set(&mut self, name: &str, value: &str) -> Result<(), Error> {
        if name == DRIVER {
            let is_worst = match value {
                "prompt" => false,
                "worst" => true,
                _ => {
                    return Err(Error::InvalidValue {
                        name: DRIVER.into(),
                        value: value.into(),
                    });
                }
            };
            self.set_worst_driver(is_worst);
            return Ok(());
        }
        if let Self::WorstDriver(setup) = self {
            return setup.set(name, value);
        }
        if name == CLIENT && self.has_servers() {
            return self.set_client(value);
        }
        if let Self::Revision(config) = self
            && RevisionExtras::NAMES.contains(&name)
        {
            *self = Self::RevisionExtras(config.clone().into());
        }
        of_any_setup!(self, config => config.set(name, value), otherwise Err(Error::UnknownSetting(name.into())))
    }

    pub(crate) fn all(&self) -> Vec<(&'static str, String)> {
        let (setup, client) = match self.without_worst_driver() {
            Self::WholeClients(setup) => (&**setup, "whole"),
            setup => (setup, "parts"),
        };
        let mut all = setup.all_but_client();
        if self.has_servers() {
            all.push((CLIENT, client.into()));
        }
        all.push((DRIVER, if self.has_worst_driver() { "worst" } else { "prompt" }.into()));
        all
    }

    fn all_but_client(&self) -> Vec<(&'static str, String)> {
        of_any_setup!(self, config => config.all(), otherwise Vec::new())
    }

    pub(crate) fn validate(&self) -> Result<(), Error> {
        Kind::find(self.kind().name())?;
        of_any_setup!(self, config => config.validate(), otherwise Ok(()))
    }

    /// How many machines there are.
    pub(crate) fn machines(&self) -> u64 {
        match self {
            Self::Raft(config) => config.machines(),
            Self::Sentinel(config) => config.machines(),
            Self::Cluster(config) => config.machines(),
            Self::Revision(config) => config.raft.machines(),
            Self::RevisionExtras(extras) => extras.raft.machines(),
            Self::WholeClients(setup) | Self::WorstDriver(setup) => setup.machines(),
        }
    }

    /// How many clients do something of themselves, beside those that write and read.
    pub(crate) fn companions(&self) -> u64 {
        match self {
            Self::Revision(config) => config.consumers + config.watchers,
            Self::RevisionExtras(extras) => extras.companions(),
            Self::WorstDriver(setup) => setup.companions(),
            _ => 0,
        }
    }

    pub(crate) fn break_rule(&mut self, name: &str) -> Result<(), Error> {
        of_any_setup!(self, config => config.break_rule(name), otherwise Err(Error::UnknownRule(name.into())))
    }

    pub(crate) fn broken_rules(&self) -> Vec<&'static str> {
        of_any_setup!(self, config => config.broken_rules(), otherwise Vec::new())
    }
}

/// The machines and clients of a world. `setup` is valid, so that its kind is one that this build has.
pub(crate) fn scene(config: &Config) -> Box<dyn Scene> {
    match config.setup.without_worst_driver() {
        Setup::Raft(group) => Box::new(raft::Group::new(config, group)),
        #[cfg(feature = "all-kinds")]
        Setup::Sentinel(settings) => Box::new(sentinel::Site::new(config, settings, false)),
        #[cfg(feature = "all-kinds")]
        Setup::Cluster(settings) => Box::new(cluster::Site::new(config, settings, false)),
        #[cfg(feature = "all-kinds")]
        Setup::Revision(settings) => Box::new(revision::Site::new(config, &settings.clone().into())),
        #[cfg(feature = "all-kinds")]
        Setup::RevisionExtras(settings) => Box::new(revision::Site::new(config, settings)),
        #[cfg(feature = "all-kinds")]
        Setup::WholeClients(setup) => match &**setup {
            Setup::Sentinel(settings) => Box::new(sentinel::Site::new(config, settings, true)),
            Setup::Cluster(settings) => Box::new(cluster::Site::new(config, settings, true)),
            // Others have no such clients.
            other => scene(&Config {
                setup: other.clone(),
                ..config.clone()
            }),
        },
        _ => Box::new(raft::Group::new(config, &RaftConfig::default())),
    }
}
