//! Benchmarks cluster routing against redis-rs, without sockets.
//!
//! `slot lookup` maps a key to its node. `shards of 100` parses a `CLUSTER SHARDS` reply of 100 shards with two
//! replicas each, from bytes to a slot map. `plan 10,000` splits an `MGET` of 10,000 keys by slot, and `group 10,000`
//! only groups the keys. Little of redis-rs' routing is public, so each row names the part that is measured: individual
//! functions, or the whole client over in-memory connections. Our side does the equivalent work.

mod without_sockets;

use std::assert_matches;
use std::collections::HashMap;
use std::hint::black_box;

use quorate::cluster::{
    Address, ReadPolicy, ReadRouter, SlotMap, group_by_slot, key_slots, key_slots_into, merge, plan,
};
use quorate::resp::{Decoder, Value, try_encode_command};
use redis::cluster::NodeAddress;
use redis::cluster_read_routing::{ClusterTopology, Shard};
use redis::cluster_routing::Slot;

use self::without_sockets::cluster_connection;
use crate::report::{compare, line};
use crate::workloads::{Cluster, cluster};

pub(crate) fn run() {
    let cluster = cluster();
    let bench = Bench {
        map: read_shards(&mut Decoder::default(), &cluster.shards),
        topology: topology(&cluster),
        slots: key_slots(&cluster.keys),
        cluster,
    };
    bench.slot_lookup();
    bench.shards();
    bench.plan();
    bench.group();
}

struct Bench {
    cluster: Cluster,
    map: SlotMap,
    /// redis-rs' equivalent of `map`.
    topology: ClusterTopology,
    /// The hash slot of each key.
    slots: Vec<u16>,
}

impl Bench {
    fn slot_lookup(&self) {
        let keys = &self.cluster.keys;
        let port = |key: &String| {
            let node = self.map.node_for_key(key.as_bytes())?;
            Some(node.address.as_ref()?.port)
        };
        // redis-rs' `Slot` does not expose its number. So compute the slot, but look up a precomputed one.
        let their_port = |key: &String, slot: u16| {
            black_box(Slot::for_key(key));
            Some(self.topology.shard_for_slot(slot)?.primary().port())
        };
        for (key, &slot) in keys.iter().zip(&self.slots) {
            assert_eq!(port(key), their_port(key, slot));
        }
        let ours = || keys.iter().for_each(|key| _ = black_box(port(black_box(key))));
        let theirs = || {
            for (key, &slot) in keys.iter().zip(&self.slots) {
                black_box(their_port(black_box(key), slot));
            }
        };
        let found = compare(keys.len(), ours, theirs);
        let peer = "redis 1.8 Slot::for_key and ClusterTopology";
        line("cluster", "slot lookup", "key", peer, &found);
        let limit = || {
            for key in keys {
                let (words, rest) = key.as_bytes().as_chunks::<8>();
                let words = words.iter().fold(0, |sum, &word| sum ^ u64::from_ne_bytes(word));
                let any = rest.iter().fold(words, |sum, &byte| sum ^ u64::from(byte));
                black_box(self.map.table()[any as usize % 16384]);
            }
        };
        let peer = "limit: xor of the key's words and one load";
        line("cluster", "slot lookup", "key", peer, &compare(keys.len(), ours, limit));
    }

    fn shards(&self) {
        let bytes = &self.cluster.shards;
        let mut decoder = Decoder::default();
        let mut ours = || _ = black_box(read_shards(&mut decoder, black_box(bytes)));
        // redis-rs uses CLUSTER SLOTS and its map parser is private. Measure only RESP decoding, which it needs first.
        let theirs = || _ = black_box(redis::parse_redis_value(black_box(bytes)).expect("a value"));
        let found = compare(1, &mut ours, theirs);
        let peer = "redis 1.8 parse_redis_value: no map yet";
        line("cluster", "shards of 100", "reply", peer, &found);
        let mut copy = vec![0; bytes.len()];
        let limit = || black_box(&mut copy).copy_from_slice(black_box(bytes));
        let peer = "limit: copy of the bytes";
        line("cluster", "shards of 100", "reply", peer, &compare(1, ours, limit));
    }

    fn plan(&self) {
        let argv: Vec<&[u8]> = [&b"MGET"[..]]
            .into_iter()
            .chain(self.cluster.keys.iter().map(String::as_bytes))
            .collect();
        let keys = self.cluster.keys.len();
        let mut reads = ReadRouter::new(ReadPolicy::Primary, 1);
        // Everything except I/O: plan, encode the commands, and merge their replies.
        let mut out = Vec::new();
        let ours = || {
            let plan = plan(black_box(&argv), &self.map, &mut reads).expect("a plan");
            let replies = plan.parts.iter().map(|part| {
                out.clear();
                try_encode_command(&part.argv(&argv), &mut out).expect("the command has a name");
                black_box(&out);
                Some(Value::Array(part.keys.iter().map(|_| Value::Null).collect()))
            });
            let replies = replies.collect();
            black_box(merge(&plan, replies).expect("a reply"));
        };
        let mut connection = cluster_connection(&self.cluster.slots);
        let mut command = redis::cmd("MGET");
        command.arg(&self.cluster.keys);
        let theirs = || {
            let reply: redis::Value = black_box(&command).query(&mut connection).expect("a reply");
            assert_matches!(&reply, redis::Value::Array(values) if values.len() == keys);
        };
        let peer = "redis 1.8 ClusterConnection: all but the sockets";
        line("cluster", "MGET 10,000", "key", peer, &compare(keys, ours, theirs));

        let mut reads = ReadRouter::new(ReadPolicy::Primary, 1);
        let ours = || _ = black_box(plan(black_box(&argv), &self.map, &mut reads).expect("a plan"));
        self.against_lower_bound("plan 10,000", ours);
    }

    fn group(&self) {
        let keys = &self.cluster.keys;
        let ours = || {
            let groups = group_by_slot(black_box(keys));
            for (slot, indices) in &groups {
                black_box((self.map.node_for_slot(slot), indices));
            }
        };
        let theirs = || {
            let mut groups: HashMap<Slot, Vec<usize>> = HashMap::new();
            for (index, key) in black_box(keys).iter().enumerate() {
                groups.entry(Slot::for_key(key)).or_default().push(index);
            }
            for indices in groups.values() {
                black_box((self.topology.shard_for_slot(self.slots[indices[0]]), indices));
            }
        };
        let peer = "redis 1.8 Slot::for_key in a HashMap and ClusterTopology";
        line(
            "cluster",
            "group 10,000",
            "key",
            peer,
            &compare(keys.len(), ours, theirs),
        );
        self.against_lower_bound("group 10,000", ours);
    }

    /// Compares with the lower bound of computing the keys' slots, which is a CRC of all their bytes.
    fn against_lower_bound(&self, workload: &str, ours: impl FnMut()) {
        let keys = &self.cluster.keys;
        let mut slots = vec![0; keys.len()];
        let limit = || {
            key_slots_into(black_box(keys), &mut slots).expect("room for all");
            black_box(&slots);
        };
        let peer = "limit: the slots alone, a CRC of all bytes";
        line("cluster", workload, "key", peer, &compare(keys.len(), ours, limit));
    }
}

fn read_shards(decoder: &mut Decoder, bytes: &[u8]) -> SlotMap {
    decoder.feed(bytes);
    let reply = decoder.poll().expect("RESP").expect("a whole reply").to_value();
    SlotMap::from_shards(&reply, &Address::new("10.0.0.1", 6379)).expect("a map")
}

fn topology(cluster: &Cluster) -> ClusterTopology {
    let shards = cluster.nodes.iter().map(|shard| {
        let addresses = shard.addresses.iter();
        let mut addresses = addresses.map(|(ip, port)| NodeAddress::new(ip.as_str(), *port));
        let primary = addresses.next().expect("a primary");
        Shard::new([shard.slots], primary, addresses.collect::<Vec<_>>())
    });
    ClusterTopology::from_shards(shards.collect())
}
