//! `LCS`: the longest common subsequence of two strings.

use alloc::vec::Vec;

use crate::redis::keyspace::convert::*;
use crate::redis::keyspace::{CommandResult, Db, Text};
use crate::redis::limits::limit_error;

/// The largest product of the two lengths, which is the cost in time and memory.
const MAX_CELLS: u64 = 1 << 24;

pub(crate) fn run(db: &Db<'_>, keys: [&[u8]; 2], mut options: &[&[u8]]) -> CommandResult {
    let [Ok(first), Ok(second)] = keys.map(|key| db.get::<Text>(key).map(|text| text.map_or(&[][..], AsRef::as_ref)))
    else {
        return Err("ERR The specified keys must contain string values".into());
    };
    let (mut only_len, mut indexes, mut with_lengths, mut min_len) = (false, false, false, 0);
    while let Some(word) = options.split_off_first() {
        match &word.to_ascii_lowercase()[..] {
            b"len" => only_len = true,
            b"idx" => indexes = true,
            b"withmatchlen" => with_lengths = true,
            b"minmatchlen" => min_len = saturate(int(options.split_off_first().ok_or(SYNTAX)?)?.max(0)),
            _ => return Err(SYNTAX.into()),
        }
    }
    if only_len && indexes {
        return Err("ERR If you want both the length and indexes, please just use IDX.".into());
    } else if first.len() as u64 * second.len() as u64 > MAX_CELLS {
        return Err(limit_error!("the product of the lengths exceeds", "16777216").into());
    }
    let common = common_positions(first, second);
    if only_len {
        return Ok(count(common.len()));
    } else if !indexes {
        return Ok(bulk(Vec::from_iter(
            common.iter().rev().map(|[index, _]| first[*index]),
        )));
    }
    let runs = common.chunk_by(|later, earlier| *later == earlier.map(|index| index + 1));
    let matches = runs.filter(|run| run.len() >= min_len).map(|run| {
        let ranges = run[0].map(|last| array([count(last + 1 - run.len()), count(last)]));
        array(ranges.into_iter().chain(with_lengths.then(|| count(run.len()))))
    });
    Ok(map([("matches", array(matches)), ("len", count(common.len()))]))
}

/// Returns the position in both strings of each byte of the subsequence, from its end.
fn common_positions(first: &[u8], second: &[u8]) -> Vec<[usize; 2]> {
    // The shorter string has at most 4,096 bytes, so every length fits.
    let mut lengths = alloc::vec![0_u16; first.len() * second.len()];
    let of_prefixes = |lengths: &[u16], i: usize, j: usize| match i == 0 || j == 0 {
        true => 0,
        false => lengths[(i - 1) * second.len() + j - 1],
    };
    for (i, a) in first.iter().enumerate() {
        for (j, b) in second.iter().enumerate() {
            lengths[i * second.len() + j] = match a == b {
                true => of_prefixes(&lengths, i, j) + 1,
                false => of_prefixes(&lengths, i, j + 1).max(of_prefixes(&lengths, i + 1, j)),
            };
        }
    }
    let (mut i, mut j, mut common) = (first.len(), second.len(), Vec::new());
    while i > 0 && j > 0 {
        if first[i - 1] == second[j - 1] {
            (i, j) = (i - 1, j - 1);
            common.push([i, j]);
        } else if of_prefixes(&lengths, i - 1, j) > of_prefixes(&lengths, i, j - 1) {
            i -= 1;
        } else {
            j -= 1;
        }
    }
    common
}
