//! Storms for a world that somebody else has set up.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::network::GUESTS;
use crate::random::Random;
use crate::time::{MILLISECOND, Time};
use crate::world::World;

/// Actions for [`World::plan`], each after its time: something goes wrong, and is mended.
pub type Fault = Vec<(Time, String)>;

impl World {
    /// One to four faults that begin within 20 seconds, and last up to 15: a machine crashes, stands still, is cut off from the others or its replies
    /// are.
    pub fn faults(&self, seed: u64) -> Vec<Fault> {
        let mut random = Random::new(seed, 7);
        let mut faults = Vec::from_iter((0..=random.below(4)).map(|_| self.fault(&mut random)));
        faults.sort();
        faults
    }

    fn fault(&self, random: &mut Random) -> Fault {
        let node = 1 + random.below(self.node_count());
        let from = random.below(200) * 100 * MILLISECOND;
        let until = from + (1 + random.below(150)) * 100 * MILLISECOND;
        let others = Vec::from_iter(
            (1..=self.node_count())
                .filter(|other| *other != node)
                .map(|other| other.to_string()),
        );
        let (begins, ends) = match random.below(7) {
            1 => (format!("pause {node}"), format!("resume {node}")),
            2 => (format!("cut {node} {GUESTS}"), format!("mend {node} {GUESTS}")),
            3 | 4 if !others.is_empty() => (format!("partition {node} | {}", others.join(" ")), "heal".into()),
            _ => (format!("crash {node}"), format!("restart {node}")),
        };
        [(from, begins), (until, ends)].into()
    }
}
