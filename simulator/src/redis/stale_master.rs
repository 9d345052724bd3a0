//! Finds out whether a command that changed nothing ran on a master that had been replaced.

use alloc::vec::Vec;

use quorate::cluster::CommandInfo;
use quorate::resp::Bytes;

use super::data::{Data, Stamp};
use super::{Redis, Write, keys_in};
use crate::base::time::Time;

/// Returns the writes to a command's keys that `node` lacks, from each other master on which the command would have
/// changed data.
pub(crate) fn missed_writes(servers: &[Redis], node: u64, database: u8, argv: &[Bytes], now: Time) -> Vec<Write> {
    let (Some(own), Some(info)) = (servers.iter().find(|server| server.id == node), CommandInfo::find(argv)) else {
        return Vec::new();
    };
    let is_rival = |other: &&Redis| other.id != node && other.follows().is_none() && other.shares_keys_with(own);
    let mut missed = Vec::new();
    for rival in servers.iter().filter(is_rival) {
        if keys_in(argv).all(|key| rival.data().writes_to(key).is_empty()) {
            continue;
        }
        let stamp = Stamp {
            write: 0,
            database,
            now_ms: own.date_ms(now),
        };
        let args = Vec::from_iter(argv[1..].iter().map(|word| &word[..]));
        let (_, changed) = Data::clone(rival.data()).run(stamp, false, info.name, &args);
        let writes = changed.iter().flat_map(|key| rival.data().writes_to(key));
        missed.extend(writes.filter(|write| !own.data().writes().contains_key(write)));
    }
    missed
}
