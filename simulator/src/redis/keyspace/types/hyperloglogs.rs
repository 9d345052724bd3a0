//! HyperLogLogs. They use Redis' hash function, estimator and string format, so the counts are the same and values can
//! be exchanged with real servers. The count in the header is never cached.

use alloc::string::String;
use alloc::vec::Vec;

use quorate::resp::Value;

use crate::redis::keyspace::convert::*;
use crate::redis::keyspace::{Db, Text};
use crate::redis::ok;

const INDEX_BITS: u32 = 14;
const REGISTERS: usize = 1 << INDEX_BITS;
const MAX_RANK: usize = 64 - INDEX_BITS as usize + 1;
const HEADER: usize = 16;
const DENSE: u8 = 0;
const SPARSE: u8 = 1;
/// The default of `hll-sparse-max-bytes`.
const MAX_SPARSE: usize = 3_000;

pub(crate) fn run(db: &mut Db<'_>, name: &str, args: &[&[u8]]) -> Result<Option<Value>, String> {
    Ok(Some(match (name, args) {
        ("pfadd", [key, elements @ ..]) => {
            let (mut registers, mut changed) = (Registers::union(db, &[key])?, db.entry(key).is_none());
            elements.iter().for_each(|element| changed |= registers.add(element));
            if changed {
                *db.change(key)? = registers.encode();
            }
            count(changed)
        }
        ("pfcount", keys) => Value::Integer(Registers::union(db, keys)?.estimate()),
        ("pfmerge", [key, ..]) => {
            *db.change(key)? = Registers::union(db, args)?.encode();
            ok()
        }
        _ => return Ok(None),
    }))
}

/// The highest rank that was seen for each of the [`REGISTERS`] indexes.
struct Registers(Vec<u8>);

impl Registers {
    fn union(db: &Db<'_>, keys: &[&[u8]]) -> Result<Self, &'static str> {
        let mut registers = Self(alloc::vec![0; REGISTERS]);
        for key in keys {
            match db.get::<Text>(key)?.map(|text| text.split_at_checked(HEADER)) {
                None => {}
                Some(Some(([b'H', b'Y', b'L', b'L', DENSE, ..], body))) if body.len() == REGISTERS / 4 * 3 => {
                    registers.merge_dense(body);
                }
                Some(Some(([b'H', b'Y', b'L', b'L', SPARSE, ..], body))) => {
                    registers
                        .merge_sparse(body)
                        .ok_or("INVALIDOBJ Corrupted HLL object detected")?;
                }
                _ => return Err("WRONGTYPE Key is not a valid HyperLogLog string value."),
            }
        }
        Ok(registers)
    }

    /// Reads six bits for each register, from the least significant bit.
    fn merge_dense(&mut self, body: &[u8]) {
        for (ranks, [low, middle, high]) in self.0.chunks_mut(4).zip(body.as_chunks().0) {
            let mut bits = u32::from_le_bytes([*low, *middle, *high, 0]);
            for rank in ranks {
                *rank = (*rank).max(bits as u8 & 63);
                bits >>= 6;
            }
        }
    }

    /// Reads runs: `00llllll` and `01llllll llllllll` for zeros, and `1rrrrrll` for a rank. Each number is one too low.
    fn merge_sparse(&mut self, mut body: &[u8]) -> Option<()> {
        let mut rest = &mut self.0[..];
        while let Some(&byte) = body.split_off_first() {
            let (rank, len) = match byte >> 6 {
                0 => (0, usize::from(byte)),
                1 => (0, usize::from(byte & 63) << 8 | usize::from(*body.split_off_first()?)),
                _ => ((byte >> 2 & 31) + 1, usize::from(byte & 3)),
            };
            let run = rest.split_off_mut(..=len)?;
            if rank > 0 {
                run.iter_mut().for_each(|old| *old = rank.max(*old));
            }
        }
        rest.is_empty().then_some(())
    }

    /// Returns whether a register changed.
    fn add(&mut self, element: &[u8]) -> bool {
        let hash = murmur_hash_64a(element);
        let rank = ((hash >> INDEX_BITS).trailing_zeros() as u8 + 1).min(MAX_RANK as u8);
        let register = &mut self.0[(hash % REGISTERS as u64) as usize];
        let changes = rank > *register;
        *register = rank.max(*register);
        changes
    }

    fn encode(&self) -> Text {
        let (encoding, body) = self
            .sparse()
            .map_or_else(|| (DENSE, self.dense()), |body| (SPARSE, body));
        // The last bit of the header marks the cached count as stale.
        [&b"HYLL"[..], &[encoding], &[0; 10], &[0x80], &body].concat()
    }

    fn dense(&self) -> Vec<u8> {
        let mut body = Vec::with_capacity(REGISTERS / 4 * 3);
        for ranks in self.0.chunks(4) {
            let bits = ranks.iter().rev().fold(0, |bits, rank| bits << 6 | u32::from(*rank));
            body.extend_from_slice(&bits.to_le_bytes()[..3]);
        }
        body
    }

    fn sparse(&self) -> Option<Vec<u8>> {
        let mut body = Vec::new();
        for run in self.0.chunk_by(|a, b| a == b) {
            match (run[0], run.len() - 1) {
                (0, len @ ..64) => body.push(len as u8),
                (0, len) => body.extend((0x4000 | len as u16).to_be_bytes()),
                (rank @ ..=32, _) => body.extend(
                    run.chunks(4)
                        .map(|part| 0x80 | (rank - 1) << 2 | (part.len() as u8 - 1)),
                ),
                _ => return None,
            }
            if HEADER + body.len() > MAX_SPARSE {
                return None;
            }
        }
        Some(body)
    }

    /// Estimates the cardinality: algorithm 6 of Ertl, "New cardinality estimation algorithms for HyperLogLog
    /// sketches", 2017.
    fn estimate(&self) -> i64 {
        let (size, mut histogram) = (REGISTERS as f64, [0_u32; 64]);
        self.0.iter().for_each(|rank| histogram[usize::from(*rank)] += 1);
        let histogram = histogram.map(f64::from);
        let saturated = size * tau((size - histogram[MAX_RANK]) / size);
        let sum = histogram[1..MAX_RANK]
            .iter()
            .rev()
            .fold(saturated, |sum, count| (sum + count) / 2.0);
        let alpha = 0.5 / core::f64::consts::LN_2;
        libm::round(alpha * size * size / (sum + size * sigma(histogram[0] / size))) as i64
    }
}

/// Corrects the estimate for the share of registers that are zero.
fn sigma(share: f64) -> f64 {
    if share == 1.0 {
        return f64::INFINITY;
    }
    let (mut power, mut weight) = (share, 0.5);
    sum_series(share, || {
        (power, weight) = (power * power, weight * 2.0);
        power * weight
    })
}

/// Corrects the estimate for the share of registers that are not saturated.
fn tau(share: f64) -> f64 {
    if share == 0.0 || share == 1.0 {
        return 0.0;
    }
    let (mut root, mut weight) = (share, 1.0);
    let sum = sum_series(1.0 - share, || {
        (root, weight) = (libm::sqrt(root), weight / 2.0);
        -(1.0 - root) * (1.0 - root) * weight
    });
    sum / 3.0
}

/// Adds terms until they no longer change the sum.
fn sum_series(mut sum: f64, mut next_term: impl FnMut() -> f64) -> f64 {
    loop {
        let next = sum + next_term();
        if next == sum {
            return sum;
        }
        sum = next;
    }
}

/// Austin Appleby's MurmurHash64A, with the seed that Redis uses.
fn murmur_hash_64a(bytes: &[u8]) -> u64 {
    let multiply = |value: u64| value.wrapping_mul(0xc6a4_a793_5bd1_e995);
    let shift = |value: u64| value ^ value >> 47;
    let (blocks, tail) = bytes.as_chunks();
    let mut hash = 0xadc8_3b19 ^ multiply(bytes.len() as u64);
    for block in blocks {
        hash = multiply(hash ^ multiply(shift(multiply(u64::from_le_bytes(*block)))));
    }
    if !tail.is_empty() {
        hash = multiply(hash ^ tail.iter().rev().fold(0, |block, byte| block << 8 | u64::from(*byte)));
    }
    shift(multiply(shift(hash)))
}
