//! The connections of a gateway, to its clients and to members, and the outputs for them.

use crate::secrets::debug_variants;
use alloc::collections::VecDeque;
use alloc::vec::Vec;

/// The ID of a connection, chosen by the gateway.
pub type LinkId = u32;

/// An action that a [`Gateway`](crate::revision::gateway::Gateway) asks its driver to perform. Handle outputs in order.
#[derive(Clone, PartialEq, Eq)]
pub enum Output {
    /// Connect to a member, then call [`Gateway::connected`](crate::revision::gateway::Gateway::connected) or
    /// [`Gateway::closed`](crate::revision::gateway::Gateway::closed). Only a proxy emits this.
    Connect {
        /// The ID of the new connection.
        link: LinkId,
        /// The member's index, from 0.
        member: u32,
    },
    /// Write bytes to a connection. If a client's send buffer grows too large, close the connection: the client can
    /// resume its watch after reconnecting.
    Send {
        /// The connection ID.
        link: LinkId,
        /// The bytes to write.
        bytes: Vec<u8>,
    },
    /// Close a connection after writing all its pending bytes.
    Close {
        /// The connection ID.
        link: LinkId,
    },
}

debug_variants! { Output: Connect { link, member }, Send { link; bytes }, Close { link } }

#[derive(Clone, Debug, Default)]
pub(crate) struct Sockets {
    last: LinkId,
    pub(crate) outputs: VecDeque<Output>,
}

impl Sockets {
    pub(crate) fn next_link(&mut self) -> LinkId {
        self.last = self.last.wrapping_add(1);
        self.last
    }

    pub(crate) fn connect(&mut self, member: u32) -> LinkId {
        let link = self.next_link();
        self.outputs.push_back(Output::Connect { link, member });
        link
    }

    pub(crate) fn send(&mut self, link: LinkId, bytes: Vec<u8>) {
        match self.outputs.back_mut() {
            Some(Output::Send {
                link: last,
                bytes: pending,
            }) if *last == link => pending.extend(bytes),
            _ => self.outputs.push_back(Output::Send { link, bytes }),
        }
    }
}
