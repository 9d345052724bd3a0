//! The view of a client that its parts work with: the settings, the connections, the outputs and the cluster.

use super::cluster::state::Cluster;
use super::connections::command_queue::{PendingRequest, RequestKind};
use super::connections::pending_outputs::Outbox;
use super::connections::pool::Connections;
use super::settings::config::Config;
use crate::cluster::{Address, SlotMap};
use crate::resp::write_command;

pub(super) struct Context<'a> {
    pub(super) config: &'a Config,
    pub(super) now: u64,
    pub(super) connections: &'a mut Connections,
    pub(super) outbox: &'a mut Outbox,
    pub(super) cluster: Option<&'a mut Cluster>,
}

/// Borrows a [`Context`] from a client, and leaves its other fields free.
macro_rules! context {
    ($client:expr) => {
        $crate::client::context::Context {
            config: &$client.config,
            now: $client.now,
            connections: &mut $client.connections,
            outbox: &mut $client.outbox,
            cluster: $client.cluster.as_mut(),
        }
    };
}
pub(super) use context;

impl Context<'_> {
    /// Queues a command. The next poll opens its connection if necessary.
    pub(super) fn push(&mut self, index: usize, pending: PendingRequest, argv: &[&[u8]]) {
        self.connections
            .push(index, pending, self.now, |buffer| write_command(argv, buffer));
    }

    pub(super) fn push_bytes(&mut self, index: usize, pending: PendingRequest, bytes: &[u8]) {
        self.connections
            .push(index, pending, self.now, |buffer| buffer.extend_from_slice(bytes));
    }

    /// Asks a connection's server for its `run_id`, once on each socket.
    pub(super) fn request_server_id(&mut self, index: usize) {
        if !core::mem::replace(&mut self.connections[index].socket.server_id.is_requested, true) {
            let pending = PendingRequest::internal(RequestKind::ServerId);
            self.push(index, pending, &[b"INFO", b"server"]);
        }
    }

    pub(super) fn map(&self) -> Option<&SlotMap> {
        self.cluster.as_deref().map(Cluster::map)
    }

    pub(super) fn owner_of(&self, slot: u16) -> Option<Address> {
        self.cluster.as_ref()?.owner_of(slot)
    }

    pub(super) fn refresh_map(&mut self) {
        if let Some(cluster) = &mut self.cluster {
            cluster.refresh(self.now);
        }
    }
}

/// The owner of a context, for the parts' tests.
#[cfg(test)]
pub(super) mod fixture {
    use alloc::string::String;
    use alloc::vec::Vec;

    use super::*;
    use crate::client::connections::connection::{Purpose, State};
    use crate::command::CommandTraits;

    pub(crate) struct Fixture {
        config: Config,
        pub(crate) now: u64,
        pub(in crate::client) connections: Connections,
        pub(in crate::client) outbox: Outbox,
        cluster: Option<Cluster>,
    }

    impl Fixture {
        /// Its shared connection is established.
        pub(crate) fn new(url: &str) -> Self {
            let config = Config::from_url(url).expect("a URL");
            let (connections, cluster) = (Connections::new(&config), Cluster::new(&config));
            let mut fixture = Self {
                config,
                now: 0,
                connections,
                outbox: Outbox::default(),
                cluster,
            };
            fixture.establish(0);
            fixture
        }

        pub(in crate::client) fn cx(&mut self) -> Context<'_> {
            context!(self)
        }

        pub(crate) fn establish(&mut self, index: usize) {
            self.connections.connect(index, 0);
            self.connections[index].state = State::Ready;
        }

        pub(in crate::client) fn open(&mut self, purpose: Purpose) -> usize {
            let index = self.connections.existing_or_new(None, purpose);
            self.establish(index);
            index
        }

        /// Sends a connection's commands, and returns their words.
        pub(crate) fn send(&mut self, index: usize) -> String {
            let range = self.connections[index].queue.send(false);
            let text = String::from_utf8_lossy(self.connections[index].queue.slice(range));
            Vec::from_iter(
                text.split_terminator("\r\n")
                    .filter(|line| !line.starts_with(['*', '$'])),
            )
            .join(" ")
        }

        pub(crate) fn receive(&mut self, index: usize, reply: &str) {
            let decoder = &mut self.connections[index].socket.decoder;
            decoder.feed(reply.as_bytes());
            decoder.poll().expect("RESP");
        }
    }

    pub(in crate::client) fn request(request: u64, command: &str) -> (PendingRequest, Vec<&[u8]>) {
        let argv = Vec::from_iter(command.split(' ').map(str::as_bytes));
        let pending = PendingRequest::internal(RequestKind::Command).with_traits(&CommandTraits::of(&argv));
        (PendingRequest { request, ..pending }, argv)
    }
}
