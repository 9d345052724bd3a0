//! Replays the traces of real servers in `tests/traces`. Every recorded answer must match.

use std::path::{Path, PathBuf};

use quorate_conformance::revision;
use quorate_conformance::sentinel::{self, Part};

fn trace(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../traces").join(name)
}

#[test]
fn the_store_answers_as_etcd_did() {
    let mut answers = Vec::new();
    for file in revision::files(&trace("etcd")).expect("a folder of traces") {
        let report = revision::run(&file).expect("a readable trace");
        assert!(
            report.differences.is_empty(),
            "{}\n{}",
            file.display(),
            report.differences.join("\n")
        );
        answers.push(report.passed);
    }
    // The scenarios, then three runs of 2,000 operations and seven watches.
    assert_eq!(answers, [226, 2_007, 2_007, 2_007]);
}

/// Replays a run, and checks that it compared `expected_items` recorded items, all from `parts`.
fn replay(run: &str, parts: &[Part], expected_items: usize) {
    let mut items = 0;
    for outcome in sentinel::run(&trace("sentinel").join(run)).expect("a readable trace") {
        if parts.contains(&outcome.part) {
            assert_eq!(outcome.skipped, None, "{outcome:#?}");
            items += outcome.items;
        }
        assert!(outcome.differences.is_empty(), "{outcome:#?}");
    }
    assert_eq!(items, expected_items);
}

#[test]
fn a_sentinel_publishes_answers_and_sends_as_real_ones_did_in_a_failover() {
    let parts = [Part::Published, Part::Answered, Part::Sent];
    replay("e1b_crash_failover_full", &parts, 915);
}

#[test]
fn a_sentinel_answers_as_real_ones_did_without_a_majority() {
    replay("e3_no_majority_and_tilt", &[Part::Answered], 261);
}

#[test]
fn a_sentinel_answers_a_scripted_peer_as_a_real_one_did() {
    replay("e4_fake_peer", &[Part::Answered], 35);
}
