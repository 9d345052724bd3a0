//! Serves the client port: administration commands, redirects for keys, and replicas.

use std::collections::BTreeSet;
use std::error::Error;

use quorate::cluster::node::ClusterState;
use quorate::cluster::{Asked, Decision, Owner, SlotServing, decide, key_slot, keys_of};
use quorate::replication::ReplicaId;
use quorate::resp::{Encoder, Protocol, RequestDecoder, Value};

use crate::driver::{Driver, now};
use crate::network::ConnectionId;

/// A connection to the client port.
pub(crate) struct Client {
    ip: String,
    decoder: RequestDecoder,
    is_replica: bool,
}

impl Client {
    pub(crate) fn new(ip: String) -> Self {
        Self {
            ip,
            decoder: RequestDecoder::default(),
            is_replica: false,
        }
    }
}

impl Driver {
    /// Feeds bytes received from a client, and replies to each complete command.
    pub(crate) fn serve(&mut self, id: ReplicaId, bytes: &[u8]) -> Result<(), Box<dyn Error>> {
        let Some(client) = self.clients.get_mut(&id) else {
            return Ok(());
        };
        client.decoder.feed(bytes);
        // A replica that loads a snapshot sends empty lines to show that it is alive.
        if client.is_replica && bytes.trim_ascii().is_empty() && self.replication.request(id, &[], now()).is_err() {
            self.close_client(id);
        }
        while let Some(client) = self.clients.get_mut(&id) {
            let argv: Vec<Vec<u8>> = match client.decoder.poll() {
                Ok(Some(request)) => request.args().map(<[u8]>::to_vec).collect(),
                Ok(None) => break,
                Err(_) => {
                    self.close_client(id);
                    break;
                }
            };
            let argv: Vec<&[u8]> = argv.iter().map(Vec::as_slice).collect();
            let name = argv[0].to_ascii_uppercase();
            if !client.is_replica && matches!(&name[..], b"REPLCONF" | b"PSYNC" | b"SYNC") {
                client.is_replica = true;
                self.replication.accept(id, &client.ip, now())?;
            }
            if client.is_replica {
                if self.replication.request(id, &argv, now()).is_err() {
                    self.close_client(id);
                }
                continue;
            }
            let answer = self.answer(&name, &argv);
            // The reply may reveal state that must be persisted first.
            self.process_outputs()?;
            let mut encoder = Encoder::new(Protocol::Resp2);
            encoder.value(&answer)?;
            if !self.send(ConnectionId::Client(id), encoder.take()) {
                self.close_client(id);
            }
        }
        Ok(())
    }

    pub(crate) fn close_client(&mut self, id: ReplicaId) {
        self.connections.remove(&ConnectionId::Client(id));
        if self.clients.remove(&id).is_some_and(|client| client.is_replica) {
            // The replication server may have closed it already.
            let _ = self.replication.replica_closed(id, now());
        }
    }

    fn answer(&mut self, name: &[u8], argv: &[&[u8]]) -> Value {
        match name {
            b"PING" => Value::SimpleString("PONG".into()),
            b"INFO" => Value::bulk(self.info()),
            b"DBSIZE" => Value::Integer(0),
            b"CLUSTER" if argv.len() == 4 && argv[1].eq_ignore_ascii_case(b"GETKEYSINSLOT") => Value::Array([].into()),
            b"CLUSTER" => self.node.command(argv, now()),
            _ => Value::SimpleError(self.redirect_or_error(argv).into()),
        }
    }

    /// Returns the `INFO` fields that cluster tools need, whichever section was requested.
    fn info(&self) -> String {
        let port = self.node.config().port;
        let replication = self.replication.info();
        format!(
            "# Server\r\nredis_version:7.0.15\r\nredis_mode:cluster\r\ntcp_port:{port}\r\n\r\n\
             # Replication\r\n{replication}\r\n# Cluster\r\ncluster_enabled:1\r\n\r\n# Keyspace\r\n"
        )
    }

    /// Returns the error for a data command: a redirect such as `MOVED`, as any cluster node would send.
    fn redirect_or_error(&self, argv: &[&[u8]]) -> String {
        let keys = match keys_of(argv) {
            Ok(keys) => keys.iter().map(|key| argv[key.index as usize]).collect::<Vec<_>>(),
            Err(error) => return format!("ERR {error}"),
        };
        let slots: BTreeSet<u16> = keys.iter().map(|key| key_slot(key)).collect();
        let slot = keys.first().map_or(0, |key| key_slot(key));
        let map = self.node.slot_map();
        let owner = match map.node_for_slot(slot) {
            Some(node) if node.myself => Owner::Me,
            Some(node) => node.address.clone().map_or(Owner::Nobody, Owner::Other),
            None => Owner::Nobody,
        };
        let serving = SlotServing {
            owner,
            migrating_to: None,
            importing: false,
        };
        let asked = Asked {
            keys: keys.len() as u32,
            several_slots: slots.len() > 1,
            cluster_down: self.node.state() == ClusterState::Fail,
            ..Asked::default()
        };
        match decide(slot, &serving, &asked) {
            Decision::Serve => "ERR this node keeps no keys".into(),
            elsewhere => elsewhere.to_string(),
        }
    }
}
