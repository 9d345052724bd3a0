//! Benchmarks slot hashing against the CRC crates that cluster clients use.
//!
//! There are two tasks. `slot` finds the hash tag and computes the slot; each peer gets
//! the tag scan that clients usually write. `batch` is `slot` for all keys in one Quorate call. There are many
//! different keys, so the CPU can overlap their work as it does in a client.

use std::hint::black_box;

use crc::{CRC_16_XMODEM, Crc, Table};
use crc_fast::CrcAlgorithm::Crc16Xmodem;
use quorate::cluster::{key_slot, key_slots, key_slots_into};

use crate::report::{Comparison, compare, line};
use crate::workloads::{Keys, keys};

static TABLE_1: Crc<u16, Table<1>> = Crc::<u16, Table<1>>::new(&CRC_16_XMODEM);
static TABLE_16: Crc<u16, Table<16>> = Crc::<u16, Table<16>>::new(&CRC_16_XMODEM);

pub(crate) fn run() {
    for Keys { name, keys } in keys() {
        let workload = Workload {
            name: &name,
            keys: &keys,
        };
        workload.slot("crc16 0.4", |key| {
            crc16::State::<crc16::XMODEM>::calculate(tag(key)) % 16384
        });
        workload.slot("crc 3.4 Table<1>", |key| TABLE_1.checksum(tag(key)) % 16384);
        workload.slot("crc 3.4 Table<16>", |key| TABLE_16.checksum(tag(key)) % 16384);
        workload.slot("crc-fast 1.10", |key| {
            crc_fast::checksum(Crc16Xmodem, tag(key)) as u16 % 16384
        });
        workload.slot("redis-protocol 6 redis_keyslot", redis_protocol::redis_keyslot);
        workload.limit();
    }
}

/// Returns the hash tag or the whole key, found as client libraries do.
#[inline]
fn tag(key: &[u8]) -> &[u8] {
    let Some(open) = key.iter().position(|&byte| byte == b'{') else {
        return key;
    };
    match key[open + 1..].iter().position(|&byte| byte == b'}') {
        None | Some(0) => key,
        Some(len) => &key[open + 1..][..len],
    }
}

struct Workload<'a> {
    name: &'a str,
    keys: &'a [Vec<u8>],
}

impl Workload<'_> {
    fn slot(&self, peer: &str, theirs: impl Fn(&[u8]) -> u16 + Copy) {
        let slots: Vec<u16> = self.keys.iter().map(|key| theirs(key)).collect();
        assert_eq!(
            self.keys.iter().map(|key| key_slot(key)).collect::<Vec<_>>(),
            slots,
            "{peer}"
        );
        assert_eq!(key_slots(self.keys), slots, "{peer}");
        self.line(
            "slot",
            peer,
            &compare(self.keys.len(), || self.each(key_slot), || self.each(theirs)),
        );
        let mut out = vec![0; self.keys.len()];
        let batch = || {
            key_slots_into(black_box(self.keys), &mut out).unwrap();
            black_box(&out);
        };
        self.line("batch", peer, &compare(self.keys.len(), batch, || self.each(theirs)));
    }

    /// Compares with the lower bound of any checksum: reading each byte once.
    fn limit(&self) {
        let read = |key: &[u8]| {
            let (words, rest) = key.as_chunks::<8>();
            let words = words.iter().fold(0, |sum, &word| sum ^ u64::from_ne_bytes(word));
            rest.iter().fold(words, |sum, &byte| sum ^ u64::from(byte)) as u16
        };
        self.line(
            "slot",
            "limit: xor of the key's words",
            &compare(self.keys.len(), || self.each(key_slot), || self.each(read)),
        );
    }

    #[inline]
    fn each(&self, hash: impl Fn(&[u8]) -> u16) {
        for key in self.keys {
            black_box(hash(black_box(key)));
        }
    }

    fn line(&self, task: &str, peer: &str, found: &Comparison) {
        line("slots", &format!("{task} {}", self.name), "key", peer, found);
    }
}
