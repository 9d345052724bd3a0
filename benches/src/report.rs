//! Paired measurements and their output.
//!
//! On a shared machine, speed varies over time by more than the difference between two programs. So the two alternate
//! in windows of a few milliseconds, each pair gives a ratio, and the result is the median ratio. Times are the
//! thread's CPU time.

use std::time::Duration;

use cpu_time::ThreadTime;

/// The target duration of one measurement.
const WINDOW: Duration = Duration::from_millis(3);
const PAIRS: usize = 21;
/// If one run takes longer than this, only three pairs are measured. At ten times this, only one is.
const SLOW: Duration = Duration::from_millis(300);

/// The result of a comparison.
pub(crate) struct Comparison {
    /// The median nanoseconds per unit, as is `peer`.
    pub(crate) ours: f64,
    pub(crate) peer: f64,
    /// Our time divided by the peer's: the median over all pairs.
    pub(crate) ratio: f64,
}

/// Compares two ways to do the same `units` of work.
pub(crate) fn compare(units: usize, mut ours: impl FnMut(), mut peer: impl FnMut()) -> Comparison {
    let (our_repeats, our_run) = repeats(&mut ours);
    let (peer_repeats, peer_run) = repeats(&mut peer);
    let pairs = match our_run.max(peer_run) {
        slow if slow > SLOW * 10 => 1,
        slow if slow > SLOW => 3,
        _ => PAIRS,
    };
    let (mut our_times, mut peer_times, mut ratios) = (Vec::new(), Vec::new(), Vec::new());
    for pair in 0..pairs {
        // Alternate the order, so that neither side always inherits the other's cache state.
        let mut turn = |first: bool| {
            if first == (pair % 2 == 0) {
                our_times.push(time(our_repeats, &mut ours) / units as f64);
            } else {
                peer_times.push(time(peer_repeats, &mut peer) / units as f64);
            }
        };
        turn(true);
        turn(false);
        ratios.push(our_times[pair] / peer_times[pair]);
    }
    Comparison {
        ours: median(our_times),
        peer: median(peer_times),
        ratio: median(ratios),
    }
}

/// Returns the number of runs that fill a window, and the duration of one run.
fn repeats(run: &mut impl FnMut()) -> (u32, Duration) {
    // The first run fills caches, buffers and the branch predictor.
    run();
    let mut repeats = 1;
    loop {
        let start = ThreadTime::now();
        (0..repeats).for_each(|_| run());
        let took = start.elapsed();
        if took >= WINDOW / 2 {
            let more = (WINDOW.as_nanos() * 2 / took.as_nanos().max(1)).div_ceil(2);
            return (repeats * more.max(1) as u32, took / repeats);
        }
        repeats *= 2;
    }
}

/// Returns the nanoseconds per run.
fn time(repeats: u32, run: &mut impl FnMut()) -> f64 {
    let start = ThreadTime::now();
    (0..repeats).for_each(|_| run());
    start.elapsed().as_secs_f64() * 1e9 / f64::from(repeats)
}

pub(crate) fn median(mut numbers: Vec<f64>) -> f64 {
    numbers.sort_by(f64::total_cmp);
    numbers[numbers.len() / 2]
}

/// Prints a comparison as one line of JSON. The names are plain text, so `Debug` quoting gives valid JSON.
pub(crate) fn line(suite: &str, workload: &str, unit: &str, peer: &str, found: &Comparison) {
    let Comparison {
        ours,
        peer: theirs,
        ratio,
    } = found;
    println!(
        "{{\"suite\":{suite:?},\"workload\":{workload:?},\"language\":\"rust\",\"peer\":{peer:?},\"ours_ns\":{ours:.3},\
         \"peer_ns\":{theirs:.3},\"ratio\":{ratio:.4},\"unit\":{unit:?}}}"
    );
}
