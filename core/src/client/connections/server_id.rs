//! Identifies the server process behind a socket, because an address may lead to another one after a reconnect.

use alloc::vec::Vec;

use crate::resp::View;

/// The `run_id` of a socket's server.
#[derive(Clone, Debug, Default)]
pub(crate) struct ServerId {
    pub(crate) is_requested: bool,
    pub(crate) run_id: Option<Vec<u8>>,
}

impl ServerId {
    /// Returns whether two sockets are known to lead to different processes.
    pub(crate) fn differs(&self, other: &Self) -> bool {
        self.run_id.is_some() && other.run_id.is_some() && self.run_id != other.run_id
    }

    /// Reads the reply to `INFO server`.
    pub(crate) fn replied(&mut self, reply: &View<'_>) {
        let mut lines = reply.as_bytes().unwrap_or_default().split(|byte| *byte == b'\n');
        self.run_id = lines.find_map(|line| line.strip_prefix(b"run_id:")).map(<[u8]>::to_vec);
    }
}
