//! A linearizability checker: could the clients' replies have come from one register that executes one operation at a
//! time (Herlihy and Wing, 1990)?
//!
//! The search is that of Wing and Gong (1993) with Lowe's memoization (2017). It checks each register separately,
//! because linearizability is local. Whenever no operation is in flight, the earlier history is replaced by the set of
//! states that the register may have, so that searches stay short. Only writes with an unknown outcome are carried on.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec;
use alloc::vec::Vec;

use super::invariant::{Found, Invariant};
use super::operation::{Fate, Op, Operation};
use crate::base::hash::optional;
use crate::base::sentence::Message;
use crate::base::time::Time;

/// A register's value, and the call stamps of the writes with an unknown outcome that have taken effect, in order.
type State = (String, Vec<u64>);

#[derive(Clone, Debug, Default)]
struct Register {
    /// The indices of the operations that `states` does not account for.
    window: Vec<usize>,
    /// The states that the register may have had at the start of the window.
    states: Vec<State>,
    /// The length from which a window with unknown outcomes is shortened.
    shorten_at: usize,
    /// Whether a search hit its limit because of too many concurrent operations. The register is then no longer
    /// checked, since every later search would take as long.
    given_up: bool,
}

/// The clients' operations and their results.
#[derive(Clone, Debug, Default)]
pub(crate) struct History {
    operations: Vec<Operation>,
    registers: BTreeMap<String, Register>,
    stamp: u64,
}

/// The maximum number of operations that a search examines, summed over its steps, before the checker gives up on the
/// register.
const MAX_EXAMINED: usize = 4_000_000;

/// The number of operations that a window with unknown outcomes gains before it is shortened.
const SHORTEN_EVERY: usize = 32;

impl Register {
    /// Replaces the completed operations with the states that they may leave. No operation may be pending. An unknown
    /// write that no reply has seen can always be ordered after them, so it stays in the window.
    fn shorten(&mut self, operations: &[Operation]) {
        let window: Vec<&Operation> = self.window.iter().map(|index| &operations[*index]).collect();
        let window = without_unseen(&window);
        let mut search = Search::new(&window, true);
        self.states.iter().for_each(|state| _ = search.run(state));
        if search.gave_up || search.states.len() > SHORTEN_EVERY {
            self.shorten_at = 2 * self.window.len();
            return;
        }
        // Of two states with one value, the one that has used fewer writes explains all that the other does.
        let is_redundant = |state: &State| {
            let uses_fewer = |other: &State| other.1.iter().all(|call| state.1.contains(call));
            let mut others = search
                .states
                .iter()
                .filter(|other| other.0 == state.0 && *other != state);
            others.any(uses_fewer)
        };
        let states = search.states.iter().filter(|state| !is_redundant(state));
        self.states = states.cloned().collect();
        self.window.retain(|index| {
            let Operation { fate, op, call, .. } = &operations[*index];
            let is_used = self.states.iter().all(|(_, used)| used.contains(call));
            if is_used {
                self.states
                    .iter_mut()
                    .for_each(|(_, used)| used.retain(|other| other != call));
            }
            *fate == Fate::Unknown && !is_used && !matches!(op, Op::Get { .. })
        });
        self.shorten_at = self.window.len() + SHORTEN_EVERY;
    }
}

impl History {
    pub(crate) fn operations(&self) -> &[Operation] {
        &self.operations
    }

    /// Records the start of an operation. Returns its index.
    pub(crate) fn start(&mut self, client: u64, serial: u64, op: Op, now: Time) -> usize {
        self.stamp += 1;
        let index = self.operations.len();
        let register = self.registers.entry(op.key().to_string()).or_insert_with(|| Register {
            window: Vec::new(),
            states: vec![State::default()],
            shorten_at: SHORTEN_EVERY,
            given_up: false,
        });
        if !register.given_up {
            register.window.push(index);
        }
        self.operations.push(Operation {
            client,
            serial,
            op,
            asked: now,
            ended: None,
            fate: Fate::Pending,
            call: self.stamp,
            end: u64::MAX,
        });
        index
    }

    /// Records the end of an operation. Returns a violation if the history is no longer linearizable.
    pub(crate) fn end(&mut self, index: usize, fate: Fate, now: Time) -> Option<Found> {
        self.stamp += 1;
        let operation = self.operations.get_mut(index)?;
        operation.ended = Some(now);
        operation.fate = fate;
        // An unknown outcome allows the same orders as a pending one, so there is nothing new to check.
        if operation.fate == Fate::Unknown {
            return None;
        }
        operation.end = self.stamp;
        let key = operation.op.key().to_string();
        if operation.fate == Fate::Refused {
            self.registers.get_mut(&key)?.window.retain(|other| *other != index);
        }
        self.check(&key)
    }

    fn check(&mut self, key: &str) -> Option<Found> {
        let register = self.registers.get_mut(key).filter(|register| !register.given_up)?;
        let operations = &self.operations;
        let all_done = register
            .window
            .iter()
            .all(|index| matches!(operations[*index].fate, Fate::Done(_)));
        let window: Vec<&Operation> = register.window.iter().map(|index| &operations[*index]).collect();
        let window = without_unseen(&window);
        let mut search = Search::new(&window, all_done);
        let explained = register.states.iter().fold(false, |explained, state| {
            let found = search.run(state);
            explained || found
        });
        if search.gave_up {
            register.given_up = true;
            register.window.clear();
            return None;
        }
        if !explained {
            let last = window
                .iter()
                .max_by_key(|operation| if operation.end == u64::MAX { 0 } else { operation.end });
            let message = last.map_or_else(Message::default, |last| {
                Message::new(
                    "no-order",
                    "no order of operations on {} explains why c{}#{} {} returned {}",
                    &[
                        &key,
                        &last.client,
                        &last.serial,
                        &last.op,
                        &format_args!("{:?}", answer(last)),
                    ],
                )
            });
            // The window is kept, so later checks of this register may fail too. Only the first violation is shown.
            return Some(Found::new(Invariant::Linearizable, &[], message));
        }
        if all_done {
            register.states = Vec::with_capacity(search.states.len());
            register.window = Vec::new();
            register.states.extend(search.states);
        } else if register.window.len() >= register.shorten_at
            && register
                .window
                .iter()
                .all(|index| operations[*index].fate != Fate::Pending)
        {
            register.shorten(operations);
        }
        None
    }

    /// Returns a client's last operation.
    pub(crate) fn last_of(&self, client: u64) -> Option<&Operation> {
        self.operations
            .iter()
            .rev()
            .find(|operation| operation.client == client)
    }

    pub(crate) fn describe(&self, into: &mut String) {
        use core::fmt::Write;
        for Operation {
            client,
            serial,
            op,
            asked,
            ended,
            fate,
            ..
        } in &self.operations
        {
            let fate = match fate {
                Fate::Pending => "Pending".into(),
                Fate::Done(answer) => alloc::format!("Done({})", crate::base::hash::quoted(answer)),
                Fate::Refused => "Refused".into(),
                Fate::Unknown => "Unknown".into(),
            };
            let _ = writeln!(into, "c{client}#{serial} {op} {asked} {} {fate}", optional(*ended));
        }
    }
}

fn answer(operation: &Operation) -> &str {
    match &operation.fate {
        Fate::Done(value) => value,
        _ => "",
    }
}

fn put_value(operation: &Operation) -> Option<&str> {
    match &operation.op {
        Op::Put { value, .. } => Some(value),
        _ => None,
    }
}

/// Removes the operations that got no reply and whose value no reply contains. They can be treated as never executed,
/// which shortens the search. Generated values are unique; a value that is not may count as seen, and its operation is
/// kept.
fn without_unseen<'a>(window: &[&'a Operation]) -> Vec<&'a Operation> {
    let answers = window.iter().map(|other| answer(other));
    let answers: Vec<&str> = answers.filter(|answer| !answer.is_empty()).collect();
    let seen = |value: &str| answers.iter().any(|answer| answer.contains(value));
    let kept = window
        .iter()
        .filter(|operation| match (&operation.fate, &operation.op) {
            (Fate::Done(_), _) => true,
            (_, Op::Get { .. }) => false,
            (_, Op::Put { value, .. }) => value.is_empty() || seen(value),
            (_, Op::Append { value, .. }) => !value.is_empty() && seen(value),
        });
    kept.copied().collect()
}

struct Search<'a> {
    window: &'a [&'a Operation],
    /// Whether to collect every possible final state, instead of stopping at the first valid order.
    all: bool,
    states: BTreeSet<State>,
    tried: BTreeSet<(Vec<u64>, String)>,
    /// The used writes of the start that `tried` belongs to.
    used: Vec<u64>,
    examined: usize,
    gave_up: bool,
}

impl<'a> Search<'a> {
    fn new(window: &'a [&'a Operation], all: bool) -> Self {
        Self {
            window,
            all,
            states: BTreeSet::new(),
            tried: BTreeSet::new(),
            used: Vec::new(),
            examined: 0,
            gave_up: false,
        }
    }

    /// Returns whether some order of the operations, starting from a state, explains the replies.
    fn run(&mut self, (value, used): &State) -> bool {
        let mut found = false;
        let mut done = vec![0u64; self.window.len().div_ceil(64)];
        for (index, operation) in self.window.iter().enumerate() {
            done[index / 64] |= u64::from(used.contains(&operation.call)) << (index % 64);
        }
        // `used` may name writes outside the window, so the results of another start do not hold for this one.
        if self.all && core::mem::replace(&mut self.used, used.clone()) != *used {
            self.tried.clear();
        }
        let mut open = vec![(done, value.clone())];
        while let Some((done, value)) = open.pop() {
            self.examined += self.window.len();
            if self.examined > MAX_EXAMINED {
                self.gave_up = true;
                return found;
            }
            let is_done = |index: usize| done[index / 64] >> (index % 64) & 1 == 1;
            let left = || self.window.iter().enumerate().filter(|(index, _)| !is_done(*index));
            // A completed operation must precede every operation that started after it completed.
            let first_end = left().map(|(_, operation)| operation.end).min().unwrap_or(u64::MAX);
            if first_end == u64::MAX {
                found = true;
                if !self.all {
                    return true;
                }
                let applied = self.window.iter().enumerate().filter(|(index, _)| is_done(*index));
                let unknown = applied.filter(|(_, operation)| operation.end == u64::MAX);
                let used = unknown.map(|(_, operation)| operation.call).chain(used.iter().copied());
                let mut used: Vec<u64> = used.collect();
                used.sort();
                used.dedup();
                self.states.insert((value, used));
                continue;
            }
            // No put can come next while some reply can only be explained from the present value.
            let is_needed = left().any(|(_, operation)| {
                let explains = |start: &str| answer(operation).starts_with(start);
                matches!(operation.fate, Fate::Done(_))
                    && put_value(operation).is_none()
                    && explains(&value)
                    && !left().any(|(_, other)| put_value(other).is_some_and(explains))
            });
            let mut next = Vec::new();
            for (index, operation) in left().filter(|(_, operation)| operation.call < first_end) {
                if is_needed && put_value(operation).is_some() {
                    continue;
                }
                let Some(after) = after(operation, &value) else {
                    continue;
                };
                let mut done = done.clone();
                done[index / 64] |= 1 << (index % 64);
                // A read changes nothing, so one that fits can always come first.
                let is_read = matches!(operation.op, Op::Get { .. });
                if is_read {
                    next.clear();
                }
                next.push((done, after));
                if is_read {
                    break;
                }
            }
            // Try the order of invocation first, which is usually right.
            for state in next.into_iter().rev() {
                if self.tried.insert(state.clone()) {
                    open.push(state);
                }
            }
        }
        found
    }
}

/// Returns the register's value after an operation, or `None` if its reply contradicts `value`.
fn after(operation: &Operation, value: &str) -> Option<String> {
    let answered = match &operation.fate {
        Fate::Done(answer) => Some(answer.as_str()),
        _ => None,
    };
    match &operation.op {
        Op::Put { value, .. } => Some(value.clone()),
        Op::Append { value: added, .. } => {
            let after = format!("{value}{added}");
            answered.is_none_or(|answer| answer == after).then_some(after)
        }
        Op::Get { .. } => answered.is_none_or(|answer| answer == value).then(|| value.to_string()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::random::Random;

    /// Each line: `ask CLIENT OP`, `end CLIENT ANSWER` or `lose CLIENT`.
    fn is_linearizable(script: &str) -> bool {
        let mut history = History::default();
        let mut open = BTreeMap::new();
        script.split("; ").all(|line| {
            let words: Vec<&str> = line.split(' ').collect();
            let client = words[1].parse().expect("a client");
            match words[0] {
                "ask" => {
                    let op = Op::parse(words[2]).expect("an operation");
                    open.insert(client, history.start(client, 1, op, 0));
                    true
                }
                "end" => {
                    let answer = words.get(2).copied().unwrap_or_default().to_string();
                    history.end(open[&client], Fate::Done(answer), 0).is_none()
                }
                _ => history.end(open[&client], Fate::Unknown, 0).is_none(),
            }
        })
    }

    #[test]
    fn accepts_linearizable_histories() {
        for script in [
            "ask 1 x=1; end 1; ask 2 x?; end 2 1",
            "ask 1 x=1; ask 2 x?; end 2; end 1; ask 2 x?; end 2 1",
            "ask 1 x=1; ask 2 x?; end 2 1; ask 3 x?; end 3 1; end 1",
            "ask 1 x=1; ask 2 x=2; end 1; end 2; ask 3 x?; end 3 1; ask 3 x?; end 3 1",
            "ask 1 x=1; lose 1; ask 2 x?; end 2; ask 2 x?; end 2 1",
            "ask 1 x=1; end 1; ask 2 x+=2; lose 2; ask 3 x+=3; end 3 123",
            "ask 1 x=1; end 1; ask 2 x=2; lose 2; ask 1 x?; end 1 1; ask 1 x=3; end 1; ask 1 x?; end 1 2",
        ] {
            assert!(is_linearizable(script), "{script}");
        }
    }

    #[test]
    fn rejects_non_linearizable_histories() {
        for script in [
            "ask 1 x=1; end 1; ask 2 x?; end 2",
            "ask 1 x=1; ask 2 x?; end 2 1; ask 3 x?; end 3",
            "ask 1 x=1; end 1; ask 1 x=2; end 1; ask 2 x?; end 2 1",
            "ask 1 x=1; ask 2 x=2; end 1; end 2; ask 3 x?; end 3 1; ask 3 x?; end 3 2",
            "ask 1 x+=1; lose 1; ask 3 x?; end 3 11",
            "ask 1 x=1; lose 1; ask 2 x?; end 2 1; ask 2 x?; end 2",
            "ask 2 x?; end 2 7",
        ] {
            assert!(!is_linearizable(script), "{script}");
        }
    }

    /// Compares the checker with a brute-force search on 5,000 random histories of six concurrent operations. The two
    /// functions choose an operation and its outcome, given the number of operations so far.
    fn compare_with_brute_force(
        seed: u64,
        choose_op: fn(&mut Random, u64) -> String,
        choose_fate: fn(&mut Random, u64, &Op) -> Fate,
    ) {
        let mut random = Random::new(seed, 0);
        let mut wrong = 0;
        for _ in 0..5_000 {
            let (mut history, mut open, mut verdict) = (History::default(), Vec::new(), true);
            for serial in 1..=6 {
                let op = Op::parse(&choose_op(&mut random, serial)).expect("an operation");
                open.push(history.start(serial, 1, op, 0));
                while !open.is_empty() && random.below(2) == 0 {
                    let index = open.remove(random.below(open.len() as u64) as usize);
                    let fate = choose_fate(&mut random, serial, &history.operations()[index].op);
                    verdict &= history.end(index, fate, 0).is_none();
                }
            }
            let all: Vec<&Operation> = history.operations().iter().collect();
            assert_eq!(verdict, every_order(&all, ""), "{all:#?}");
            wrong += usize::from(!verdict);
        }
        assert!((850..4_150).contains(&wrong), "both verdicts should occur: {wrong}");
    }

    #[test]
    fn agrees_with_brute_force() {
        let choose_op = |random: &mut Random, serial| match random.below(3) {
            0 => format!("x={serial}"),
            1 => format!("x+={serial}"),
            _ => "x?".to_string(),
        };
        compare_with_brute_force(7, choose_op, |random, serial, op| {
            Fate::Done(match op {
                Op::Put { .. } => String::new(),
                Op::Append { value, .. } if random.below(2) == 0 => value.clone(),
                Op::Append { value, .. } => format!("{}{value}", random.below(serial + 1)),
                Op::Get { .. } if random.below(2) == 0 => String::new(),
                Op::Get { .. } => random.below(serial + 1).to_string(),
            })
        });
    }

    /// The search skips orders by comparing prefixes, so these values repeat and are prefixes of each other.
    #[test]
    fn concurrent_repeated_values_agree_with_brute_force() {
        let choose_op =
            |random: &mut Random, _| ["x=1", "x=11", "x=0", "x+=1", "x?", "x?"][random.below(6) as usize].into();
        compare_with_brute_force(9, choose_op, |random, _, op| match op {
            _ if random.below(5) == 0 => Fate::Unknown,
            Op::Put { .. } => Fate::Done(String::new()),
            _ => Fate::Done(["1", "11", "01"][random.below(3) as usize].into()),
        });
    }

    #[test]
    fn many_concurrent_operations_stay_checked() {
        let mut history = History::default();
        let mut start = |text: String| history.start(1, 1, Op::parse(&text).expect("an operation"), 0);
        let puts: Vec<usize> = (10..42).map(|value| start(format!("x={value}"))).collect();
        let gets: Vec<usize> = (10..42).map(|_| start("x?".into())).collect();
        // While this read is pending, the checker needs one order and not all of them.
        start("x?".into());
        for (value, (put, get)) in (10..42).zip(puts.into_iter().zip(gets)) {
            assert_eq!(history.end(put, Fate::Done(String::new()), 0), None);
            assert_eq!(history.end(get, Fate::Done(value.to_string()), 0), None);
        }
        assert!(!history.registers["x"].given_up);
    }

    /// Shortens the window whenever it may, in sequential histories with unknown outcomes and repeated values.
    #[test]
    fn a_shortened_window_agrees_with_brute_force() {
        let mut random = Random::new(8, 0);
        let mut wrong = 0;
        for _ in 0..5_000 {
            let (mut history, mut verdict) = (History::default(), true);
            for _ in 0..7 {
                let value = random.below(2);
                let text = [format!("x={value}"), format!("x+={value}"), "x?".into()];
                let op = Op::parse(&text[random.below(3) as usize]).expect("an operation");
                let answer = match (&op, ["", "0", "1"][random.below(3) as usize]) {
                    (Op::Put { .. }, _) => String::new(),
                    (_, start) => format!("{start}{value}"),
                };
                let index = history.start(1, 1, op, 0);
                history
                    .registers
                    .values_mut()
                    .for_each(|register| register.shorten_at = 0);
                let fate = if random.below(2) == 0 {
                    Fate::Unknown
                } else {
                    Fate::Done(answer)
                };
                verdict &= history.end(index, fate, 0).is_none();
            }
            let all: Vec<&Operation> = history.operations().iter().collect();
            assert_eq!(verdict, every_order(&all, ""), "{all:#?}");
            wrong += usize::from(!verdict);
        }
        assert!((250..4_750).contains(&wrong), "both verdicts should occur: {wrong}");
    }

    #[test]
    fn an_unknown_outcome_keeps_the_window_short_and_the_register_checked() {
        let mut history = History::default();
        let mut run = |text: &str, fate| {
            let index = history.start(1, 1, Op::parse(text).expect("an operation"), 0);
            let violation = history.end(index, fate, 0);
            assert!(history.registers["x"].window.len() <= SHORTEN_EVERY + 1);
            violation
        };
        assert_eq!(run("x=late", Fate::Unknown), None);
        (0..3_000).for_each(|value| assert_eq!(run(&format!("x={value}"), Fate::Done(String::new())), None));
        assert_eq!(run("x?", Fate::Done("late".into())), None);
        assert!(run("x?", Fate::Done("2999".into())).is_some());
    }

    /// The definition of linearizability: some order of all completed operations, and any of the others, respects real
    /// time and explains the replies.
    fn every_order(left: &[&Operation], value: &str) -> bool {
        if left.iter().all(|operation| operation.end == u64::MAX) {
            return true;
        }
        left.iter().enumerate().any(|(index, operation)| {
            let first = left.iter().all(|other| operation.call < other.end);
            let rest: Vec<&Operation> = left
                .iter()
                .enumerate()
                .filter(|(other, _)| *other != index)
                .map(|(_, it)| *it)
                .collect();
            first && after(operation, value).is_some_and(|value| every_order(&rest, &value))
        })
    }
}
