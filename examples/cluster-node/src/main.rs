//! A Redis Cluster node that can join a cluster of real nodes. It stores no keys, but otherwise is a full member: it
//! reports failures, votes, owns slots, serves replicas, replicates a master and fails over.
//!
//! ```console
//! $ cat node.conf
//! port 7000
//! cluster-node-timeout 5000
//! $ cluster-node node.conf
//! $ redis-cli -p 7001 CLUSTER MEET 127.0.0.1 7000
//! ```
//!
//! Read `driver.rs` first: it implements the driver contract of `quorate::cluster::node` step by step. `replica.rs`
//! does the same for `quorate::replication`. `client.rs` replies to clients, `network.rs` handles TCP, and `file.rs`
//! persists the node's state, so that the process can be killed at any moment and never votes twice in an epoch.
//!
//! The settings are a subset of `redis.conf`; see `settings.rs`. The node's trace goes to stderr.
//!
//! If this node replaces a failed master, it has none of the master's keys. `cluster-replica-no-failover yes` prevents
//! that failover.

mod client;
mod driver;
mod file;
mod network;
mod replica;
mod settings;

use std::error::Error;
use std::net::TcpListener;
use std::path::Path;
use std::process::ExitCode;
use std::sync::mpsc::sync_channel;

use crate::driver::Driver;
use crate::network::ListenerKind;
use crate::settings::Settings;

/// The capacity of the driver's event queue. Senders block when it is full.
const EVENT_QUEUE: usize = 4096;

fn main() -> ExitCode {
    match run() {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("cluster-node: {error}");
            ExitCode::FAILURE
        }
    }
}

fn run() -> Result<(), Box<dyn Error>> {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let [path] = &arguments[..] else {
        return Err("usage: cluster-node CONFIG".into());
    };
    let settings = Settings::read(Path::new(path))?;
    let clients = TcpListener::bind((settings.bind.as_str(), settings.cluster.port))?;
    let bus = TcpListener::bind((settings.bind.as_str(), settings.cluster.bus_port))?;
    let (sender, events) = sync_channel(EVENT_QUEUE);
    let driver = Driver::new(settings, sender.clone())?;
    network::listen(clients, ListenerKind::Clients, sender.clone());
    network::listen(bus, ListenerKind::Bus, sender);
    driver.run(&events)
}
