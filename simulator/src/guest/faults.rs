//! Random faults for a world that the user has configured.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::network::GUESTS;
use crate::random::Random;
use crate::time::{MILLISECOND, Time};
use crate::world::World;

/// One fault, as actions for [`World::plan`] with their delays in microseconds: the first starts it and the second ends
/// it.
pub type Fault = Vec<(Time, String)>;

impl World {
    /// Generates one to four faults from a seed. Each starts within 20 seconds and lasts up to 15. It crashes a
    /// machine, pauses it, partitions it from the others, or cuts off its replies to guests.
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
