//! Nodes of a cluster as processes of a test's own, real ones and ours, that may be killed and started again.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::OnceLock;

use quorate::resp::Value;

use crate::sentinels::{Process, build, free_port, text};

impl Process {
    /// Starts a real node.
    pub fn real_node(node_timeout: u32) -> Self {
        let config = "cluster-enabled yes\nsave \"\"\nappendonly no\nloglevel notice\nenable-debug-command yes\n";
        Self::node("redis-server".into(), node_timeout, config)
    }

    /// Starts the example.
    pub fn our_node(node_timeout: u32) -> Self {
        static PROGRAM: OnceLock<PathBuf> = OnceLock::new();
        let program = PROGRAM.get_or_init(|| build("quorate-cluster-node-example", "cluster-node"));
        Self::node(program.clone(), node_timeout, "")
    }

    fn node(program: PathBuf, node_timeout: u32, config: &str) -> Self {
        let port = free_port();
        let config = format!(
            "port {port}\nbind 127.0.0.1\ncluster-node-timeout {node_timeout}\ncluster-replica-validity-factor 0\n\
             repl-diskless-sync-delay 0\nrepl-ping-replica-period 1\n{config}"
        );
        Self::start_with(program, port, &config, &[], &[])
    }

    /// Its name in the cluster.
    pub fn node_id(&self) -> String {
        text(&self.ask("CLUSTER MYID"))
    }

    /// How it sees each node: all of its line in `CLUSTER NODES` but the times, and without saying which one it is itself.
    pub fn members(&self) -> BTreeMap<String, String> {
        let nodes = text(&self.ask("CLUSTER NODES"));
        let line = |line: &str| {
            let words: Vec<&str> = line.split(' ').collect();
            let [id, address, flags, master, _ping, _pong, rest @ ..] = &words[..] else {
                panic!("{line} has too few words")
            };
            let flags = flags.replace("myself,", "");
            (
                (*id).to_owned(),
                format!("{address} {flags} {master} {}", rest.join(" ")),
            )
        };
        nodes.lines().map(line).collect()
    }

    /// Its `CLUSTER SLOTS`, with the replicas of a range in the order of their text: nodes hear of them in any order.
    pub fn slots(&self) -> Vec<String> {
        let Value::Array(ranges) = self.ask("CLUSTER SLOTS") else {
            panic!("it has slots")
        };
        let range = |range: &Value| {
            let Value::Array(words) = range else {
                panic!("{range} is no range")
            };
            let mut words: Vec<String> = words.iter().map(ToString::to_string).collect();
            words[3..].sort();
            words.join(" ")
        };
        ranges.iter().map(range).collect()
    }
}
