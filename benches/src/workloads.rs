//! The workloads. They are generated from fixed seeds, so every language and every run gets the same bytes.
//!
//! | name | bytes | contents | unit |
//! |---|---|---|---|
//! | w1 | 50 KB | 10,000 replies `+OK` | reply |
//! | w2 | 230 KB | 10,000 bulk strings of 16 bytes | reply |
//! | w3 | 3.9 MB | one array of 100,000 bulk strings of 32 bytes | element |
//! | w4 | 13.1 MB | 200 bulk strings of 64 KiB | reply |
//! | w5 | 1.2 MB | 20 `CLUSTER SHARDS` replies in RESP3, with 89,600 leaves in total | leaf |
//! | w6 | 1.2 MB | 100,000 integers of 1 to 18 digits | reply |
//! | w7 | 9.9 MB | 100,000 commands `SET key:N VALUE` of 64 bytes, to be encoded | command |

use std::fs;
use std::io;
use std::path::Path;

use rand_xoshiro::SplitMix64;
use rand_xoshiro::rand_core::{Rng, SeedableRng};
/// A stream of replies.
pub(crate) struct Replies {
    pub(crate) name: &'static str,
    pub(crate) bytes: Vec<u8>,
    /// The number of units of work, each of which is called `unit`.
    pub(crate) units: usize,
    pub(crate) unit: &'static str,
    /// Whether it requires a RESP3 decoder.
    pub(crate) resp3: bool,
}

/// w1 to w6.
pub(crate) fn replies() -> Vec<Replies> {
    let workload = |name, bytes, units, unit, resp3| Replies {
        name,
        bytes,
        units,
        unit,
        resp3,
    };
    vec![
        workload("w1", b"+OK\r\n".repeat(10_000), 10_000, "reply", false),
        workload("w2", bulks(10_000, 16), 10_000, "reply", false),
        workload(
            "w3",
            [&b"*100000\r\n"[..], &bulks(100_000, 32)].concat(),
            100_000,
            "element",
            false,
        ),
        workload("w4", bulks(200, 65_536), 200, "reply", false),
        workload("w5", shards(20, 64), 20 * 64 * 70, "leaf", true),
        workload("w6", integers(100_000), 100_000, "reply", false),
    ]
}

/// w7: keys and values of `SET`.
pub(crate) fn commands() -> Vec<[String; 2]> {
    let mut random = Random::new(7);
    (0..100_000).map(|n| [format!("key:{n}"), random.text(64)]).collect()
}

/// Keys to hash. They fit in the L1 cache.
pub(crate) struct Keys {
    pub(crate) name: String,
    pub(crate) keys: Vec<Vec<u8>>,
}

/// Returns sets of keys: of fixed lengths, of realistic mixed lengths, and with hash tags.
pub(crate) fn keys() -> Vec<Keys> {
    let mut random = Random::new(16);
    let mut workloads = Vec::new();
    for len in [8, 16, 24, 32, 64, 256, 4096] {
        let keys = (0..(16_384 / len).clamp(4, 512))
            .map(|_| random.text(len).into_bytes())
            .collect();
        workloads.push(Keys {
            name: format!("{len} B"),
            keys,
        });
    }
    let mixed = |random: &mut Random| {
        let len = 6 + random.below(35) as usize;
        random.text(len).into_bytes()
    };
    let tagged = |random: &mut Random| format!("{{user{}}}.{}", random.below(10_000), random.text(9)).into_bytes();
    workloads.push(Keys {
        name: "6 to 40 B".into(),
        keys: (0..512).map(|_| mixed(&mut random)).collect(),
    });
    workloads.push(Keys {
        name: "tagged".into(),
        keys: (0..512).map(|_| tagged(&mut random)).collect(),
    });
    workloads
}

/// A cluster of 100 shards with two replicas each, and keys spread across it.
pub(crate) struct Cluster {
    pub(crate) nodes: Vec<ShardNodes>,
    /// The reply to `CLUSTER SHARDS` in RESP2.
    pub(crate) shards: Vec<u8>,
    /// The reply to `CLUSTER SLOTS` in RESP2.
    pub(crate) slots: Vec<u8>,
    /// 10,000 keys.
    pub(crate) keys: Vec<String>,
}

/// A shard of a [`Cluster`].
pub(crate) struct ShardNodes {
    /// The first and last slot.
    pub(crate) slots: (u16, u16),
    /// The addresses of its nodes, primary first.
    pub(crate) addresses: Vec<(String, u16)>,
}

pub(crate) fn cluster() -> Cluster {
    const SHARDS: u16 = 100;
    let mut random = Random::new(100);
    let mut cluster = Cluster {
        nodes: Vec::new(),
        shards: format!("*{SHARDS}\r\n").into_bytes(),
        slots: format!("*{SHARDS}\r\n").into_bytes(),
        keys: Vec::new(),
    };
    let first = |shard: u16| (u32::from(shard) * 16_384 / u32::from(SHARDS)) as u16;
    for shard in 0..SHARDS {
        let (first, last) = (first(shard), first(shard + 1) - 1);
        let (shards, slots) = (&mut cluster.shards, &mut cluster.slots);
        push(shards, "*4\r\n".into());
        push_bulk(shards, "slots");
        push(shards, format!("*2\r\n:{first}\r\n:{last}\r\n"));
        push_bulk(shards, "nodes");
        push(shards, "*3\r\n".into());
        push(slots, format!("*5\r\n:{first}\r\n:{last}\r\n"));
        let mut addresses = Vec::new();
        for node in 0..3 {
            let (id, ip, port) = (random.text(40), format!("10.0.{shard}.{node}"), 6_379);
            push_node(shards, &id, &ip, port, random.below(1_000_000_000), node > 0);
            push(slots, "*4\r\n".into());
            push_bulk(slots, &ip);
            push(slots, format!(":{port}\r\n"));
            push_bulk(slots, &id);
            push(slots, "*0\r\n".into());
            addresses.push((ip, port));
        }
        let slots = (first, last);
        cluster.nodes.push(ShardNodes { slots, addresses });
    }
    let key = |_| format!("user:{}:{}", random.below(1_000_000), random.text(8));
    cluster.keys = (0..10_000).map(key).collect();
    cluster
}

/// Appends a node in the RESP2 format of `CLUSTER SHARDS`.
fn push_node(out: &mut Vec<u8>, id: &str, ip: &str, port: u16, offset: u64, replica: bool) {
    push(out, "*14\r\n".into());
    push_bulk(out, "id");
    push_bulk(out, id);
    push_bulk(out, "port");
    push(out, format!(":{port}\r\n"));
    push_bulk(out, "ip");
    push_bulk(out, ip);
    push_bulk(out, "endpoint");
    push_bulk(out, ip);
    push_bulk(out, "role");
    push_bulk(out, if replica { "replica" } else { "master" });
    push_bulk(out, "replication-offset");
    push(out, format!(":{offset}\r\n"));
    push_bulk(out, "health");
    push_bulk(out, "online");
}

/// Writes the workloads to `dir`:
///
/// - `w1.resp` to `w6.resp`.
/// - `w7.txt`: one command per line, with arguments separated by one space.
/// - `keys.txt`: one key per line. A line that starts with `# ` names the workload of the keys that follow.
/// - `cluster-shards.resp`, `cluster-slots.resp`, and `cluster-keys.txt` with one key per line.
pub(crate) fn write(dir: &Path) -> io::Result<()> {
    fs::create_dir_all(dir)?;
    for workload in replies() {
        fs::write(dir.join(format!("{}.resp", workload.name)), &workload.bytes)?;
    }
    let commands: String = commands()
        .iter()
        .map(|[key, value]| format!("SET {key} {value}\n"))
        .collect();
    fs::write(dir.join("w7.txt"), commands)?;
    let keys: Vec<u8> = keys()
        .iter()
        .flat_map(|Keys { name, keys }| [format!("# {name}").into_bytes(), keys.join(&b'\n'), vec![]].join(&b'\n'))
        .collect();
    fs::write(dir.join("keys.txt"), keys)?;
    let cluster = cluster();
    fs::write(dir.join("cluster-shards.resp"), cluster.shards)?;
    fs::write(dir.join("cluster-slots.resp"), cluster.slots)?;
    fs::write(dir.join("cluster-keys.txt"), cluster.keys.join("\n"))
}

fn bulks(count: usize, len: usize) -> Vec<u8> {
    let mut random = Random::new(len as u64);
    let mut out = Vec::new();
    for _ in 0..count {
        push_bulk(&mut out, &random.text(len));
    }
    out
}

fn integers(count: usize) -> Vec<u8> {
    let mut random = Random::new(6);
    let integer = |_| {
        let digits = 1 + random.below(18) as u32;
        format!(":{}\r\n", random.below(10u64.pow(digits)))
    };
    (0..count).map(integer).collect::<String>().into_bytes()
}

/// Generates `CLUSTER SHARDS` replies. Each shard has six slot ranges and four nodes, which makes 70 leaves.
fn shards(replies: usize, shards: usize) -> Vec<u8> {
    let mut random = Random::new(5);
    let mut out = Vec::new();
    for _ in 0..replies {
        push(&mut out, format!("*{shards}\r\n"));
        for _ in 0..shards {
            push(&mut out, "%2\r\n".into());
            push_bulk(&mut out, "slots");
            push(&mut out, "*12\r\n".into());
            for _ in 0..12 {
                push(&mut out, format!(":{}\r\n", random.below(16_384)));
            }
            push_bulk(&mut out, "nodes");
            push(&mut out, "*4\r\n".into());
            for node in 0..4 {
                let ip = format!("10.{}.{}.{}", random.below(256), random.below(256), random.below(256));
                push(&mut out, "%7\r\n".into());
                push_bulk(&mut out, "id");
                push_bulk(&mut out, &random.text(40));
                push_bulk(&mut out, "port");
                push(&mut out, format!(":{}\r\n", 6_379 + random.below(1_000)));
                push_bulk(&mut out, "ip");
                push_bulk(&mut out, &ip);
                push_bulk(&mut out, "endpoint");
                push_bulk(&mut out, &ip);
                push_bulk(&mut out, "role");
                push_bulk(&mut out, if node == 0 { "master" } else { "replica" });
                push_bulk(&mut out, "replication-offset");
                push(&mut out, format!(":{}\r\n", random.below(1_000_000_000)));
                push_bulk(&mut out, "health");
                push_bulk(&mut out, "online");
            }
        }
    }
    out
}

fn push(out: &mut Vec<u8>, text: String) {
    out.extend_from_slice(text.as_bytes());
}

fn push_bulk(out: &mut Vec<u8>, text: &str) {
    push(out, format!("${}\r\n{text}\r\n", text.len()));
}

/// A seeded generator.
pub(crate) struct Random(SplitMix64);

impl Random {
    pub(crate) fn new(seed: u64) -> Self {
        Self(SplitMix64::seed_from_u64(seed))
    }

    /// Returns a number below `end`. The slight modulo bias does not matter here.
    pub(crate) fn below(&mut self, end: u64) -> u64 {
        self.0.next_u64() % end
    }

    /// Returns `len` random letters and digits.
    pub(crate) fn text(&mut self, len: usize) -> String {
        const ALPHABET: &[u8] = b"0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
        (0..len).map(|_| ALPHABET[self.below(62) as usize] as char).collect()
    }
}
