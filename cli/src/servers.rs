//! Simulated servers on real ports.

use std::net::{IpAddr, Ipv4Addr};
use std::sync::Arc;

use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use quorate_simulator::{Config, StateView, System, World};
use rustls::ServerConfig;
use serde::Serialize;

use crate::arguments;
use crate::error::Error;
use crate::listener::{Listener, Start};
use crate::port::Port;
use crate::report::Reporter;

/// What to simulate.
#[derive(Clone, Debug)]
pub(crate) struct Deployment {
    pub(crate) system: System,
    pub(crate) seed: Option<u64>,
    pub(crate) ports: Vec<u16>,
    pub(crate) password: Option<String>,
    pub(crate) master_name: Option<String>,
    pub(crate) users: Vec<String>,
    pub(crate) sentinel_password: Option<String>,
    pub(crate) settings: Vec<(String, String)>,
}

impl Deployment {
    pub(crate) fn new(world: arguments::World, seed: Option<u64>) -> Self {
        Self {
            system: world.system,
            seed,
            ports: world.ports,
            password: world.password,
            master_name: world.master_name,
            users: world.users,
            sentinel_password: world.sentinel_password,
            settings: world.settings,
        }
    }

    /// Returns the options that only guests notice. They have the same names in scripts and on the command line.
    pub(crate) fn guest_settings(&self) -> impl Iterator<Item = (&'static str, &String)> {
        let single = [
            ("password", &self.password),
            ("sentinel-password", &self.sentinel_password),
            ("master-name", &self.master_name),
        ];
        let given = single
            .into_iter()
            .filter_map(|(name, value)| Some((name, value.as_ref()?)));
        given.chain(self.users.iter().map(|rules| ("user", rules)))
    }

    fn world(&self) -> Result<World, Error> {
        let mut config = Config::of(self.system.kind());
        for (name, value) in self.system.settings() {
            config.set(name, value)?;
        }
        for (name, value) in &self.settings {
            match &*name.replace('_', "-") {
                "seed" => return Err(Error::Invalid("the seed has its own option, and is no setting".into())),
                name => set(&mut config, name, value)?,
            }
        }
        config.seed = self.seed.unwrap_or(config.seed);
        if self.master_name.is_some() && self.system != System::Sentinel {
            return Err(Error::Invalid("only a master with sentinels has a name".into()));
        }
        let mut world = World::new(config)?;
        world.start_system(self.system);
        for (name, value) in self.guest_settings() {
            world.act(&format!("guest 0 set {name} {}", escape(value)))?;
        }
        Ok(world)
    }
}

fn set(config: &mut Config, name: &str, value: &str) -> Result<(), Error> {
    let Err(error) = config.set(name, value) else {
        return Ok(());
    };
    match config.set(name, &format!("{value}ms")) {
        Ok(()) => Err(Error::Invalid(format!("{error}; a time needs the unit s, ms or us"))),
        Err(_) => Err(error.with_settings_of(config.kind()).into()),
    }
}

/// Where ports listen, and the name by which clients reach them.
#[derive(Clone, Debug)]
pub(crate) struct Host {
    pub(crate) bound: IpAddr,
    pub(crate) name: String,
    pub(crate) tls: Option<Arc<ServerConfig>>,
}

impl Host {
    pub(crate) fn new(bound: IpAddr, announced: Option<String>) -> Result<Self, Error> {
        let name = match (announced, bound) {
            (Some(name), _) => name,
            (None, bound) if bound.is_unspecified() => Ipv4Addr::LOCALHOST.to_string(),
            (None, IpAddr::V4(bound)) => bound.to_string(),
            (None, IpAddr::V6(_)) => {
                return Err(Error::Invalid(
                    "the simulated servers cannot name an IPv6 address; add --announce-host with a host name".into(),
                ));
            }
        };
        Ok(Self { bound, name, tls: None })
    }

    pub(crate) fn loopback() -> Self {
        Self {
            bound: Ipv4Addr::LOCALHOST.into(),
            name: Ipv4Addr::LOCALHOST.to_string(),
            tls: None,
        }
    }
}

/// How to reach running servers.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct Addresses {
    pub(crate) system: &'static str,
    pub(crate) seed: u64,
    /// The URL of machine 1, with the password.
    pub(crate) url: String,
    /// The Redis servers or the etcd members, in the order of their numbers. The sentinels follow them.
    pub(crate) addresses: Vec<String>,
    pub(crate) sentinels: Vec<String>,
    pub(crate) master_name: Option<String>,
    pub(crate) password: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) sentinel_password: Option<String>,
    /// The URL of the world on the control port.
    pub(crate) control: String,
}

pub(crate) struct Servers {
    pub(crate) addresses: Addresses,
    pub(crate) listener: Listener,
    pub(crate) reporter: Reporter,
}

impl Servers {
    /// Starts servers, which are ready when this returns.
    pub(crate) fn start(deployment: Deployment, host: &Host, control: String, start: Start) -> Result<Self, Error> {
        let mut world = deployment.world()?;
        let machines = world.view().machines;
        if deployment.ports.len() > machines.len() {
            let (given, most) = (deployment.ports.len(), machines.len());
            return Err(Error::Invalid(format!("{given} ports were given for {most} machines")));
        }
        let ports = Port::open_all(&mut world, host.bound, &deployment.ports)?;
        world.announce_host(&host.name);

        let (mut addresses, mut sentinels) = (Vec::new(), Vec::new());
        for (machine, port) in machines.iter().zip(ports.iter().map(|port| port.address.port())) {
            match machine.state {
                _ if machine.node > 1 && matches!(deployment.system, System::Redis | System::Managed) => {}
                StateView::Sentinel(_) => sentinels.push(format!("{}:{port}", host.name)),
                _ => addresses.push(format!("{}:{port}", host.name)),
            }
        }
        let mut addresses = Addresses {
            system: deployment.system.name(),
            seed: world.config().seed,
            url: deployment
                .system
                .url(&addresses[0], deployment.password.as_deref().unwrap_or_default()),
            master_name: (!sentinels.is_empty()).then(|| deployment.master_name.unwrap_or_else(|| "m1".into())),
            password: deployment.password,
            sentinel_password: deployment.sentinel_password,
            addresses,
            sentinels,
            control,
        };
        if host.tls.is_some() {
            world.announce_tls();
            addresses.url = addresses.url.replacen("://", "s://", 1);
        }
        let listener = Listener::start(world, ports, host.tls.clone(), start, true)
            .map_err(Error::io("cannot start the servers"))?;
        Ok(Self {
            addresses,
            listener,
            reporter: Reporter::default(),
        })
    }
}

fn escape(text: &str) -> String {
    utf8_percent_encode(text, NON_ALPHANUMERIC).to_string()
}
