//! Parsing of `nodes.conf` (`clusterLoadConfig`).

use alloc::borrow::ToOwned;
use alloc::string::String;
use alloc::vec::Vec;

use super::machine::Node;
use super::peers::table::PeerIndex;
use super::reports::error::Error;
use crate::cluster::SLOTS;
use crate::cluster::bus::{NodeFlags, NodeId};
use crate::text::number;

impl Node {
    pub(super) fn load(&mut self, text: &str) -> Result<(), Error> {
        let mut found = None;
        for (number, line) in crate::text::lines(text) {
            let words: Vec<&str> = line.split_ascii_whitespace().collect();
            let read = match words.first() {
                None => Ok(()),
                Some(word) if word.eq_ignore_ascii_case("vars") => self.load_vars(&words[1..]),
                Some(_) => self.load_node(&words, &mut found),
            };
            read.map_err(|reason| Error::Line {
                line: number,
                text: line.to_owned(),
                reason,
            })?;
        }
        let me = found.ok_or_else(|| Error::Line {
            line: text.lines().count(),
            text: String::new(),
            reason: "expected a line with the flag myself".into(),
        })?;
        self.peers.set_me(me);
        // A config epoch exceeds the current epoch only if the file was edited by hand.
        self.epochs.raise_to(self.max_epoch());
        Ok(())
    }

    fn load_vars(&mut self, words: &[&str]) -> Result<(), String> {
        for pair in words.chunks(2) {
            let [name, value] = pair else {
                return Err("expected names and values in pairs".into());
            };
            let value = number(value.as_bytes()).ok_or("expected a number")?;
            match name.to_ascii_lowercase().as_str() {
                "currentepoch" => self.epochs.raise_to(value),
                "lastvoteepoch" => self.epochs.record_vote(value),
                _ => {}
            }
        }
        Ok(())
    }

    fn load_node(&mut self, words: &[&str], found: &mut Option<PeerIndex>) -> Result<(), String> {
        let [id, address, flags, master, ping, pong, epoch, _link, slots @ ..] = words else {
            return Err("expected at least eight fields".into());
        };
        let index = self.find_or_add_peer(id)?;
        self.load_address(index, address)?;
        self.load_flags(index, flags, found)?;
        if *master != "-" {
            let master = self.find_or_add_peer(master)?;
            self.peers.set_master(index, Some(master));
        }
        let now = self.now;
        let (ping, pong, epoch): (u64, u64, u64) = match (
            number(ping.as_bytes()),
            number(pong.as_bytes()),
            number(epoch.as_bytes()),
        ) {
            (Some(ping), Some(pong), Some(epoch)) => (ping, pong, epoch),
            _ => return Err("expected numbers for ping, pong and epoch".into()),
        };
        let peer = &mut self.peers[index];
        peer.record_pong(if pong == 0 { 0 } else { now });
        peer.record_ping(if ping == 0 { 0 } else { now });
        let has_master = peer.is_replica() && peer.replica_of.is_some();
        peer.set_config_epoch(if has_master { 0 } else { epoch });
        slots.iter().try_for_each(|word| self.load_slots(index, word))
    }

    fn find_or_add_peer(&mut self, id: &str) -> Result<PeerIndex, String> {
        let id = NodeId::parse(id).ok_or("expected a node ID of 40 digits or lowercase letters")?;
        match self.lookup(&id) {
            Some(index) => Ok(index),
            None => self
                .add_peer(id, NodeFlags::NONE)
                .ok_or_else(|| "more nodes than max_nodes".into()),
        }
    }

    /// Parses `ip:port[@bus-port][,hostname[,name=value...]]`.
    fn load_address(&mut self, index: PeerIndex, address: &str) -> Result<(), String> {
        let expected = "expected an address as ip:port@bus-port";
        let mut parts = address.split(',');
        let (ip, ports) = parts
            .next()
            .and_then(|endpoint| endpoint.rsplit_once(':'))
            .ok_or(expected)?;
        let (port, bus_port) = ports
            .split_once('@')
            .map_or((ports, None), |(port, bus)| (port, Some(bus)));
        let port: u16 = number(port.as_bytes()).ok_or(expected)?;
        let bus_port = match bus_port {
            Some(bus) => number(bus.as_bytes()).ok_or(expected)?,
            // Redis before 4.0 did not write the bus port.
            None => port.saturating_add(10_000),
        };
        let peer = &mut self.peers[index];
        peer.set_hostname(parts.next().unwrap_or("").into());
        let mut client_port = port;
        for field in parts {
            match field.strip_prefix("tls-port=") {
                // A TLS-only server writes 0 as the plaintext port.
                Some(tls_port) if port == 0 => {
                    client_port = number(tls_port.as_bytes()).ok_or("expected a TLS port")?;
                }
                _ => peer.labels_mut().load(field)?,
            }
        }
        peer.set_address(ip.into(), client_port, 0, bus_port);
        Ok(())
    }

    fn load_flags(&mut self, index: PeerIndex, flags: &str, found: &mut Option<PeerIndex>) -> Result<(), String> {
        let now = self.now;
        for flag in flags.to_ascii_lowercase().split(',') {
            let flag = match flag {
                "myself" if found.is_some_and(|known| known != index) => {
                    return Err("a second node with the flag myself".into());
                }
                "myself" => {
                    *found = Some(index);
                    NodeFlags::MYSELF
                }
                "master" => NodeFlags::MASTER,
                "slave" => NodeFlags::REPLICA,
                "fail?" => NodeFlags::PFAIL,
                "fail" => {
                    self.peers[index].mark_failed(now);
                    NodeFlags::FAIL
                }
                "handshake" => NodeFlags::HANDSHAKE,
                "noaddr" => NodeFlags::NO_ADDRESS,
                "nofailover" => NodeFlags::NO_FAILOVER,
                "noflags" => NodeFlags::NONE,
                _ => return Err("unknown flag".into()),
            };
            self.peers[index].set(flag);
        }
        Ok(())
    }

    /// Parses `5`, `0-5460`, `[93->-id]` or `[77-<-id]`.
    fn load_slots(&mut self, index: PeerIndex, word: &str) -> Result<(), String> {
        let expected = "expected slots as 5, 0-5460, [93->-id] or [77-<-id]";
        let slot = |text: &str| {
            number::<u16>(text.as_bytes())
                .filter(|slot| *slot < SLOTS)
                .ok_or(expected)
        };
        if let Some(open) = word.strip_prefix('[') {
            let open = open.strip_suffix(']').ok_or(expected)?;
            if let Some((number, peer)) = open.split_once("->-") {
                let (number, peer) = (slot(number)?, self.find_or_add_peer(peer)?);
                self.open_slots.start_migration(number, peer);
            } else {
                let (number, peer) = open.split_once("-<-").ok_or(expected)?;
                let (number, peer) = (slot(number)?, self.find_or_add_peer(peer)?);
                self.open_slots.start_import(number, peer);
            }
            return Ok(());
        }
        let (first, last) = word.split_once('-').unwrap_or((word, word));
        for slot in slot(first)?..=slot(last)? {
            if self.slots.owners.get(slot).is_some() {
                return Err("slot is already assigned".into());
            }
            self.add_slot(index, slot);
        }
        Ok(())
    }
}
