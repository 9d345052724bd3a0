//! Estimates whether a batch fits its receiver. Redis ignores `maxmemory` in an atomic import.

use alloc::format;
use alloc::vec::Vec;

use super::Cause;
use super::census::numbers;
use super::connections::{Peer, Pipeline};
use super::obstacle::{Obstacle, Wait};
use super::status::Status;
use super::task::{Kind, Task};
use crate::cluster::Address;
use crate::resp::Value;

const SAMPLES_PER_SLOT: &str = "4";

#[derive(Clone)]
pub(super) struct Estimate {
    receiver: Address,
    free: u64,
    /// The size of a key that cannot be measured.
    average: u64,
    /// For each sampled key, the number of keys that it stands for.
    weights: Vec<u64>,
}

impl Estimate {
    /// Returns the first task, unless all of the source's data would fit.
    pub(super) fn start(from: &Status, to: &Status, slots: &[u16]) -> Option<Task> {
        let estimate = Self {
            receiver: to.address().clone(),
            free: to.free_memory().filter(|free| *free < from.number("used_memory"))?,
            average: from.key_size(),
            weights: Vec::new(),
        };
        let counts = Pipeline::default().for_slots("COUNTKEYSINSLOT", slots, &[]);
        let pipeline = counts.for_slots("GETKEYSINSLOT", slots, &[SAMPLES_PER_SLOT]);
        Some(Task::new(&from.peer, pipeline, Kind::Size(estimate)))
    }

    pub(super) fn replied(self, peer: &Peer, replies: &[Value]) -> Result<Vec<Task>, Obstacle> {
        if self.weights.is_empty() {
            return Ok(Vec::from_iter(self.measure_samples(peer, replies)));
        }
        let sizes = numbers(replies).map(|size| if size > 0 { size } else { self.average });
        let weighted = sizes.zip(&self.weights).map(|(size, keys)| size.saturating_mul(*keys));
        let (needed, free) = (weighted.fold(0, u64::saturating_add), self.free);
        if needed <= free {
            return Ok(Vec::new());
        }
        let reason = format!("OOM: its maxmemory leaves {free} bytes, and the next slots have about {needed}");
        Err(Obstacle::new(&self.receiver, Cause::Refused(reason)).waiting(Wait::Never))
    }

    fn measure_samples(mut self, peer: &Peer, replies: &[Value]) -> Option<Task> {
        let (counts, samples) = replies.split_at(replies.len() / 2);
        let mut pipeline = Pipeline::default();
        for (count, keys) in numbers(counts).zip(samples.iter().map(Value::items)) {
            for key in keys.iter().filter_map(Value::as_bytes) {
                self.weights.push(count.div_ceil(keys.len() as u64));
                pipeline = pipeline.and_bytes(&["MEMORY", "USAGE"], &[key]);
            }
        }
        (!self.weights.is_empty()).then(|| Task::new(peer, pipeline, Kind::Size(self)))
    }
}
