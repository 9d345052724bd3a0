//! Read-only queries: views and hashes.

use alloc::string::String;
use alloc::vec::Vec;
use core::fmt::Write as _;

use super::Engine;
use super::tasks::Task;
use crate::base::hash::Hasher;
use crate::base::network::{Address, GUESTS};
use crate::scene::view::MachineView;

impl Engine {
    pub(crate) fn node_count(&self) -> u64 {
        self.hosts.len() as u64
    }

    pub(crate) fn machine_views(&self) -> Vec<MachineView> {
        let mut views: Vec<MachineView> = (1..=self.node_count()).map(|node| self.machine_view(node)).collect();
        // Tasks of an earlier incarnation are stale.
        for (at, task) in self.queue.iter() {
            match task {
                Task::Tick { node, incarnation } if self.is_current(node, incarnation) => {
                    views[node as usize - 1].next_tick = Some(at);
                }
                Task::Durable { node, incarnation } if self.is_current(node, incarnation) => {
                    views[node as usize - 1].durable_at.push(at);
                }
                _ => {}
            }
        }
        views
    }

    fn machine_view(&self, node: u64) -> MachineView {
        let host = &self.hosts[node as usize - 1];
        MachineView {
            node,
            up: self.scene.is_up(node),
            paused: host.paused,
            drift: host.drift,
            slow_disk: host.slow_disk,
            next_tick: None,
            durable_at: Vec::new(),
            backlog: host.backlog.len(),
            state: self.scene.view(node),
        }
    }

    pub(crate) fn is_paused(&self, node: u64) -> Option<bool> {
        self.host(node).map(|host| host.paused)
    }

    pub(crate) fn is_silent_to_guests(&self, node: u64) -> bool {
        self.is_paused(node) == Some(true) || self.network.is_cut(Address::Node(node), GUESTS)
    }

    /// Returns a hash of the observable state: time, machines, disks, messages and the clients' history.
    pub(crate) fn state_hash(&self) -> u64 {
        let mut text = String::new();
        let _ = writeln!(text, "{} {}", self.now, self.events);
        for (host, node) in self.hosts.iter().zip(1..) {
            self.scene.describe(node, &mut text);
            let _ = writeln!(
                text,
                "paused {} drift {} slow disk {}",
                host.paused, host.drift, host.slow_disk
            );
        }
        self.network.describe(&mut text);
        self.scene.describe_history(&mut text);
        crate::base::hash::hash(text.as_bytes())
    }

    /// Returns a hash of the engine's `Debug` text, for tests. It covers the queue, the network and the hosts, but not
    /// the scene, whose `Debug` prints only its name.
    pub(crate) fn fingerprint(&self) -> u64 {
        let mut hasher = Hasher::new();
        let _ = write!(hasher, "{self:?}");
        hasher.finish()
    }
}
