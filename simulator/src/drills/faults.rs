//! Random faults for a world that the user has configured.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::base::network::GUESTS;
use crate::base::random::Random;
use crate::base::time::{SECOND, Time};
use crate::guests::incident_steps::{IDLE_RESTART, PROXY_OUTAGE};
use crate::guests::targets::{Purpose, STEP, Target, WINDOW};
use crate::kinds::Kind;
use crate::world::World;

const MIN_WAITING: Time = SECOND;

/// One fault, as actions for [`World::plan`] with their delays in microseconds: the first starts it and the second ends
/// it. An incident has only the first.
pub type Fault = Vec<(Time, String)>;

impl World {
    /// Generates one to four faults from a seed. Each starts within 20 seconds and lasts up to 15. It crashes a
    /// machine, pauses it, partitions it from the others, or cuts off its replies to guests.
    pub fn faults(&self, seed: u64) -> Vec<Fault> {
        let mut random = Random::new(seed, 7);
        let mut faults = Vec::from_iter((0..=random.below(4)).map(|_| {
            let node = self.any_machine(&mut random);
            let from = random.below(WINDOW / STEP) * STEP;
            let until = from + (1 + random.below(150)) * STEP;
            let [begins, ends] = self.fault_on(node, &mut random);
            Vec::from([(from, begins), (until, ends)])
        }));
        faults.sort();
        faults
    }

    /// Generates one to four faults for another run of the program that has just run in this world.
    ///
    /// Each starts at one of the program's requests or during one of its waits, within its first 20 seconds, and lasts
    /// up to 15. Most hit a machine that it used. In a cluster, some move a slot that it used.
    pub fn aimed_faults(&self, seed: u64) -> Vec<Fault> {
        let mut random = Random::new(seed, 8);
        Vec::from_iter((0..=random.below(4)).map(|nth| self.aimed_fault(nth, &mut Random::new(seed, 9 + nth))))
    }

    /// Generates one of the system's incidents, which starts when the seed's first fault would.
    pub(super) fn aimed_incident(&self, seed: u64) -> Option<Fault> {
        let mut names = self.engine.guests.system?.incidents();
        // Users keep the seeds of failed runs, so the list from which a seed draws is fixed.
        names.retain(|name| ![IDLE_RESTART, PROXY_OUTAGE].contains(name));
        let name = names[Random::new(seed, 6).below(names.len() as u64) as usize];
        let (after, action) = self.aimed_fault(0, &mut Random::new(seed, 9)).swap_remove(0);
        let trigger = &action[..action.find(": ").map_or(0, |end| end + 2)];
        Some(Vec::from([(after, format!("{trigger}incident {name}"))]))
    }

    /// Returns whether the guests got any work done: one of their requests for data has succeeded or, if they sent
    /// none, a command that does more than set up a connection.
    pub fn has_served_guests(&self) -> bool {
        let shared = &self.engine.guests.shared;
        shared.best_success
            >= if shared.requests > 0 {
                Purpose::Data
            } else {
                Purpose::Other
            }
    }

    fn aimed_fault(&self, nth: u64, random: &mut Random) -> Fault {
        let shared = &self.engine.guests.shared;
        // A fraction selects about the same request even if the number of requests varies.
        let request = ((random.below(1 << 20) * shared.targets.len() as u64) >> 20) as usize;
        let target = shared.targets.get(request);
        // Every choice is drawn, even if it is not used, so that the others do not depend on the run's length.
        let times: [Time; 16] = core::array::from_fn(|_| random.below(WINDOW / STEP) * STEP);
        let [prefers_request, hits_any, moves_slot] = [2, 4, 2].map(|choices| random.below(choices) == 0);
        let elapsed = shared.elapsed(self.now());
        let time = times.into_iter().find(|time| time + STEP <= elapsed);
        let (trigger, from) = match (time, target) {
            (Some(time), Some(_)) if !prefers_request && elapsed >= MIN_WAITING => (String::new(), time),
            (_, Some(_)) => (format!("request {}: ", request + 1), 0),
            (_, None) => (String::new(), time.unwrap_or(0)),
        };
        // A short fault tests retries, and a long one causes a failover.
        let most = if random.below(2) == 0 { 15 } else { 150 };
        let until = from + (1 + random.below(most)) * STEP;
        let node = match target {
            Some(target) if !hits_any => target.node,
            _ => self.any_machine(random),
        };
        // A second move could begin before the nodes agree on the first, which no administrator's tool allows.
        let slot_move = match target {
            Some(target) if nth == 0 && moves_slot => self.slot_move(*target, random),
            _ => None,
        };
        let [begins, ends] = slot_move.unwrap_or_else(|| self.fault_on(node, random));
        Vec::from([(from, format!("{trigger}{begins}")), (until, trigger + &ends)])
    }

    /// Chooses a machine. A sentinel has nothing to do if the only server has no replica, so it is left out then.
    fn any_machine(&self, random: &mut Random) -> u64 {
        let is_alone = self.kind() == Kind::Sentinel && self.engine.scene.servers().len() == 1;
        1 + random.below(if is_alone { 1 } else { self.node_count() })
    }

    fn fault_on(&self, node: u64, random: &mut Random) -> [String; 2] {
        let machines = match self.engine.scene.servers().len() {
            1 => 1,
            _ => self.node_count(),
        };
        let others = Vec::from_iter(
            (1..=machines)
                .filter(|other| *other != node)
                .map(|other| other.to_string()),
        );
        match random.below(7) {
            1 => [format!("pause {node}"), format!("resume {node}")],
            2 => [format!("cut {node} {GUESTS}"), format!("mend {node} {GUESTS}")],
            3 | 4 if !others.is_empty() => [format!("partition {node} | {}", others.join(" ")), "heal".into()],
            _ => [format!("crash {node}"), format!("restart {node}")],
        }
    }

    /// Moves the target's slot. `fix` closes the slot if another fault has interrupted the move.
    fn slot_move(&self, target: Target, random: &mut Random) -> Option<[String; 2]> {
        let slot = target.slot?;
        let servers = self.engine.scene.servers().iter();
        let masters = Vec::from_iter(servers.filter(|server| server.follows().is_none() && server.id != target.node));
        let to = masters.get(random.below(masters.len().max(1) as u64) as usize)?.id;
        Some([format!("move-slot {slot} {to}"), "fix".into()])
    }
}
