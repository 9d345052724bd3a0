//! The broken rule `old-owner-first`: a slot's old owner hears of the end of a move before its new owner. The operation
//! cannot be made to do that, so its driver reorders the commands.

use alloc::vec::Vec;

use quorate::resp::Bytes;

use super::{Administrator, Connection};
use crate::base::network::Address;
use crate::cluster::member::Member;
use crate::redis::payload::{Body, Payload};
use crate::redis::{send, text};
use crate::scene::effects::Effects;

/// A connection to an old owner, of which the operation does not know.
#[derive(Clone, Debug)]
pub(super) struct Detour {
    connection: Connection,
    /// The new owner's connection, which holds its commands until the old owner has answered.
    delayed: u64,
}

impl Administrator {
    /// If `commands` give the node at `link` another master's slots, holds them and sends them to that master first.
    pub(super) fn begin_detour(
        &mut self,
        link: u64,
        commands: &[Vec<Bytes>],
        members: &[Member],
        effects: &mut Effects,
    ) {
        let claims = Vec::from_iter(commands.iter().filter(|argv| claimed_slot(argv).is_some()).cloned());
        let found = self.connections.iter_mut().find(|(_, open)| open.link == link);
        let (Some(slot), Some((&delayed, target))) = (claims.first().and_then(|argv| claimed_slot(argv)), found) else {
            return;
        };
        let owns_slot = |member: &&Member| member.claim().is_some_and(|(_, slots)| slots.contains(slot));
        let Some(node) = members.iter().find(owns_slot).map(|member| member.id) else {
            return;
        };
        if node == target.node {
            return;
        }
        target.held.get_or_insert_default();
        let (id, held) = (self.connection_ids.next(), Some(claims));
        let connection = Connection { link, node, held };
        self.detours.insert(id, Detour { connection, delayed });
        send(Address::Node(node), id, Body::Connect, effects);
    }

    /// Handles a message on a detour. The first reply ends it, and so does a closed connection.
    pub(super) fn continue_detour(&mut self, payload: Payload, effects: &mut Effects) {
        let id = payload.connection;
        if let (Body::Accept, Some(detour)) = (&payload.body, self.detours.get_mut(&id)) {
            return detour.connection.release(id, effects);
        }
        let Some(Detour { connection, delayed }) = self.detours.remove(&id) else {
            return;
        };
        send(Address::Node(connection.node), id, Body::Close, effects);
        if let Some(target) = self.connections.get_mut(&delayed) {
            target.release(delayed, effects);
        }
    }
}

/// Returns the slot of `CLUSTER SETSLOT slot NODE id`.
fn claimed_slot(argv: &[Bytes]) -> Option<u16> {
    match argv {
        [_, command, slot, state, _] if **command == *b"SETSLOT" && **state == *b"NODE" => text(slot).parse().ok(),
        _ => None,
    }
}
