//! The settings, with the same names as in `redis.conf`.

use std::error::Error;
use std::fs;
use std::hash::{BuildHasher, Hasher, RandomState};
use std::path::{Path, PathBuf};

use quorate::cluster::bus::NodeId;
use quorate::cluster::node;
use quorate::replication;

pub(crate) struct Settings {
    /// The address to listen on.
    pub(crate) bind: String,
    /// The path of `nodes.conf`.
    pub(crate) nodes: PathBuf,
    pub(crate) cluster: node::Config,
    pub(crate) replication: replication::Config,
}

impl Settings {
    /// Reads a configuration file. Unsupported settings are ignored.
    pub(crate) fn read(path: &Path) -> Result<Self, Box<dyn Error>> {
        // The random ID becomes permanent if there is no `nodes.conf` yet. The seeds must differ on each start.
        let id = format!("{:016x}{:016x}{:08x}", random(), random(), random() >> 32);
        let id = NodeId::parse(&id).ok_or("expected 40 digits")?;
        let mut settings = Self {
            bind: "127.0.0.1".into(),
            nodes: "nodes.conf".into(),
            cluster: node::Config::new(id, 6_379, random()),
            replication: replication::Config {
                seed: random(),
                ..Default::default()
            },
        };
        settings.cluster.trace = true;
        for line in fs::read_to_string(path)?.lines() {
            let mut words = line.split_ascii_whitespace().map(|word| word.trim_matches('"'));
            if let (Some(name), Some(value)) = (words.next(), words.next()) {
                settings.set(name, value).map_err(|error| format!("{line}: {error}"))?;
            }
        }
        Ok(settings)
    }

    fn set(&mut self, name: &str, value: &str) -> Result<(), Box<dyn Error>> {
        let (cluster, replication) = (&mut self.cluster, &mut self.replication);
        match name {
            "bind" => self.bind = value.into(),
            "port" => {
                replication.port = value.parse()?;
                cluster.port = replication.port;
                cluster.bus_port = cluster.port.checked_add(10_000).ok_or("the bus needs port + 10000")?;
            }
            "cluster-config-file" => self.nodes = value.into(),
            "cluster-announce-ip" => cluster.announce_ip = value.into(),
            "cluster-announce-hostname" => cluster.hostname = value.into(),
            "cluster-node-timeout" => cluster.node_timeout = value.parse()?,
            "cluster-replica-validity-factor" => cluster.replica_validity_factor = value.parse()?,
            "cluster-migration-barrier" => cluster.migration_barrier = value.parse()?,
            "cluster-allow-replica-migration" => cluster.allow_replica_migration = yes(value)?,
            "cluster-replica-no-failover" => cluster.replica_no_failover = yes(value)?,
            "cluster-require-full-coverage" => cluster.require_full_coverage = yes(value)?,
            "repl-ping-replica-period" => {
                cluster.repl_ping_period_s = value.parse()?;
                replication.ping_period_s = cluster.repl_ping_period_s.into();
            }
            "repl-timeout" => replication.timeout_s = value.parse()?,
            "repl-diskless-sync-delay" => replication.diskless_delay_s = value.parse()?,
            _ => {}
        }
        Ok(())
    }
}

fn yes(value: &str) -> Result<bool, Box<dyn Error>> {
    match value {
        "yes" => Ok(true),
        "no" => Ok(false),
        _ => Err("expected yes or no".into()),
    }
}

/// Returns an unpredictable number, from the standard library's random hash keys.
fn random() -> u64 {
    RandomState::new().build_hasher().finish()
}
