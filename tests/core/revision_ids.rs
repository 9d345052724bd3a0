//! Snowflake ids, and workers that are killed, paused and replaced.

use quorate::revision::client::*;

use crate::etcd::{Dice, Etcd};

const T: u64 = 1_800_000_000_000;

fn config(when_behind: WhenBehind, sequence_bits: u32) -> SnowflakeConfig {
    let mut config = SnowflakeConfig::default();
    (config.when_behind, config.sequence_bits, config.worker_bits) = (when_behind, sequence_bits, 2);
    config
}

#[test]
fn a_clock_rollback_is_handled_by_the_configured_policy() {
    for (when, second) in [
        (WhenBehind::Wait, Err(IdError::Wait(5))),
        (WhenBehind::Borrow, Ok((T, 3, 1))),
        (WhenBehind::Refuse, Err(IdError::ClockWentBack(5))),
    ] {
        let mut ids = Snowflake::new(config(when, 1), 3, 0).unwrap();
        assert_eq!(ids.next_id(T), Ok((T - 1_577_836_800_000) << 3 | 0b110));
        assert_eq!(ids.next_id(T - 5).map(|id| ids.parts(id)), second);
        assert_eq!(ids.next_id(T - 10_001), Err(IdError::ClockWentBack(10_001)));
    }
}

#[test]
fn worker_time_and_sequence_overflows_are_rejected() {
    let config = config(WhenBehind::Wait, 0);
    assert!(Snowflake::new(config, 4, 0).is_err());
    let mut ids = Snowflake::new(config, 0, 0).unwrap();
    assert_eq!(ids.next_id(T / 1_000), Err(IdError::TimeOutOfRange(T / 1_000)));
    assert_eq!(ids.next_id(u64::MAX), Err(IdError::TimeOutOfRange(u64::MAX)));
    ids.next_id(T).unwrap();
    assert_eq!(ids.next_id(T), Err(IdError::Wait(1)));
}

fn settle(worker: &mut Worker, etcd: &mut Etcd) -> Option<Output> {
    loop {
        match worker.poll()? {
            Output::Call(call) => worker.answer(call.id, etcd.call(&call), 0),
            said => return Some(said),
        }
    }
}

#[test]
fn a_worker_claims_the_lowest_free_number_and_reuses_a_released_one() {
    let mut etcd = Etcd::new();
    let mut workers = vec![Worker::new(b"w", 10, config(WhenBehind::Wait, 4)).unwrap(); 5];
    let mut last = None;
    for worker in &mut workers {
        worker.claim(T, 0);
        last = settle(worker, &mut etcd);
    }
    assert_eq!(Vec::from_iter(workers.iter().filter_map(Worker::number)), [0, 1, 2, 3]);
    assert_eq!(last, Some(Output::Failed(Failure::NoNumber)));
    workers[1].next_id(T, 0).unwrap();
    workers[1].release(0);
    assert_eq!(settle(&mut workers[1], &mut etcd), Some(Output::Released));
    workers[4].claim(T, 0);
    settle(&mut workers[4], &mut etcd);
    assert_eq!(
        (workers[4].number(), workers[4].next_id(T, 0)),
        (Some(1), Err(IdError::Wait(1)))
    );
}

/// Both clocks of a paused worker stand still, as in a frozen virtual machine: it wakes up sure of its lease. Answers are lost, and requests done again late.
#[test]
fn a_million_ids_are_unique_under_faults() {
    let (mut etcd, mut dice) = (Etcd::new(), Dice(1));
    let new =
        |place: usize| Worker::new(b"w", 2, config([WhenBehind::Wait, WhenBehind::Borrow][place % 2], 5)).unwrap();
    // Each with its own clock, and until when it sleeps.
    let mut workers: Vec<_> = (0..4).map(|place| (new(place), 0, 0)).collect();
    let (mut ids, mut late, mut claims) = (Vec::new(), Vec::<Call>::new(), 0);
    while ids.len() < 1_000_000 {
        assert!(etcd.now < 20_000_000, "only {} ids", ids.len());
        etcd.advance(100);
        etcd.drain();
        for (place, (worker, now, wakes)) in workers.iter_mut().enumerate() {
            match dice.below(200) {
                _ if *wakes > etcd.now => continue,
                0 | 1 => (*worker, *now) = (new(place), etcd.now.saturating_sub(100 * dice.below(60))),
                2 => *wakes = etcd.now + dice.below(6_000),
                3 => worker.release(*now),
                4..20 => drop(late.pop().map(|call| etcd.call(&call))),
                _ => {}
            }
            *now += 100;
            ids.extend((0..40).map_while(|_| worker.next_id(T + *now, *now).ok()));
            worker.tick(*now);
            worker.claim(T + *now, *now);
            while let Some(output) = worker.poll() {
                match output {
                    Output::Call(call) if dice.below(10) == 0 => {
                        worker.answer(call.id, Err(CallFailure::Lost), *now);
                        late.push(call);
                    }
                    Output::Call(call) => worker.answer(call.id, etcd.call(&call), *now),
                    said => claims += u32::from(matches!(said, Output::Held { .. })),
                }
            }
        }
    }
    assert!(claims > 300, "{claims}");
    ids.sort_unstable();
    assert_eq!(ids.windows(2).find(|pair| pair[0] == pair[1]), None);
}
