//! Reads what a server says about one of the client's sockets in its reply to `CLIENT LIST`.

use alloc::collections::BTreeMap;

use crate::client::connections::connection::Socket;
use crate::client::settings::config::Config;

/// A server rounds its times down to seconds, and takes them from a clock that it updates ten times a second.
const ROUNDING_MS: u64 = 2_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Finding {
    /// The server holds a command of the socket, or has lately read from it or written to it.
    Busy,
    /// The server has nothing to answer, so the command or its reply was lost on the way.
    Idle,
    /// The server has no such connection.
    Unknown,
}

struct Entry {
    age_ms: u64,
    idle_ms: u64,
    is_blocked: bool,
    /// Whether it has the memory that a server process spends on the connection.
    has_memory: bool,
}

pub(crate) struct ClientList(BTreeMap<u64, Entry>);

impl ClientList {
    /// Returns `None` unless the reply has Redis' format.
    pub(crate) fn parse(reply: Option<&[u8]>) -> Option<Self> {
        let entry = |line: &str| {
            let field = |name: &str| line.split(' ').find_map(|field| field.strip_prefix(name));
            let number = |name: &str| field(name)?.parse::<u64>().ok();
            let entry = Entry {
                age_ms: number("age=")?.saturating_mul(1_000),
                idle_ms: number("idle=")?.saturating_mul(1_000),
                is_blocked: field("flags=")?.contains('b'),
                has_memory: field("tot-mem=").is_some(),
            };
            Some((number("id=")?, entry))
        };
        str::from_utf8(reply?)
            .ok()?
            .lines()
            .map(entry)
            .collect::<Option<_>>()
            .map(Self)
    }

    /// Returns whether the list has all connections to its address. That holds for a primary's own process, which lists
    /// the `witness` that has asked. Several proxies or replicas may share an address, and each lists only its own.
    pub(crate) fn is_complete(&self, witness: &Socket) -> bool {
        let own_entry = witness.handshake.client_id.and_then(|id| self.0.get(&id));
        witness.handshake.is_master == Some(true) && own_entry.is_some_and(|entry| entry.has_memory)
    }

    /// The server has made the list between `asked_at` and `now`.
    pub(crate) fn find(&self, socket: &Socket, config: &Config, asked_at: u64, now: u64) -> Finding {
        // After a restart or a failover, another client may have the same ID. Without a `run_id`, its age gives it away.
        let least_age = asked_at.saturating_sub(socket.ready_at).saturating_sub(ROUNDING_MS);
        let most_age = now.saturating_sub(socket.requested_at).saturating_add(ROUNDING_MS);
        let entry = socket.handshake.client_id.and_then(|id| self.0.get(&id));
        match entry.filter(|entry| (least_age..=most_age).contains(&entry.age_ms)) {
            None => Finding::Unknown,
            Some(entry) if entry.is_blocked || entry.idle_ms < ROUNDING_MS.max(config.silence_ms / 4) => Finding::Busy,
            Some(_) => Finding::Idle,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_primary_that_lists_the_witness_lists_everything() {
        let mut witness = Socket::new(&Config::default().limits);
        witness.handshake.client_id = Some(7);
        for (reply, is_master, expected) in [
            ("id=7 age=0 idle=0 flags=N tot-mem=9\n", true, true),
            ("id=7 age=0 idle=0 flags=N tot-mem=9\n", false, false),
            ("id=7 age=0 idle=0 flags=N\n", true, false),
            ("", true, false),
        ] {
            witness.handshake.is_master = Some(is_master);
            let list = ClientList::parse(Some(reply.as_bytes())).expect("a list");
            assert_eq!(list.is_complete(&witness), expected, "{reply}");
        }
    }

    #[test]
    fn a_socket_whose_handshake_was_read_late_is_recognized() {
        let config = Config::default();
        let mut socket = Socket::new(&config.limits);
        (socket.handshake.client_id, socket.ready_at) = (Some(7), 9_000);
        let list = ClientList::parse(Some(b"id=7 age=14 idle=5 flags=b\n")).expect("a list");
        assert_eq!(list.find(&socket, &config, 14_000, 14_010), Finding::Busy);
    }

    #[test]
    fn a_socket_is_idle_only_if_the_server_knows_it_and_has_nothing_to_answer() {
        let config = Config::default();
        let mut socket = Socket::new(&config.limits);
        socket.handshake.client_id = Some(7);
        for (reply, expected) in [
            ("id=7 age=30 idle=10 flags=N\n", Some(Finding::Idle)),
            ("id=7 age=30 idle=10 flags=bt\n", Some(Finding::Busy)),
            ("id=7 age=30 idle=1 flags=N\n", Some(Finding::Busy)),
            ("id=7 age=3 idle=1 flags=N\n", Some(Finding::Unknown)),
            ("id=7 age=300 idle=10 flags=N\n", Some(Finding::Unknown)),
            ("id=8 age=30 idle=10 flags=N\n", Some(Finding::Unknown)),
            ("", Some(Finding::Unknown)),
            ("OK", None),
        ] {
            let list = ClientList::parse(Some(reply.as_bytes()));
            let finding = list.map(|list| list.find(&socket, &config, 30_000, 30_010));
            assert_eq!(finding, expected, "{reply}");
        }
    }
}
