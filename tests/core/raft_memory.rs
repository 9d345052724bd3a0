//! The log in memory does what `Persist` says.

use quorate::raft::{Entry, MemoryLog, Snapshot, Stored};

#[test]
fn entries_replace_their_tail_and_a_snapshot_replaces_all() {
    let entries = |term, from, to| {
        Vec::from_iter((from..=to).map(|index| Entry {
            term,
            index,
            ..Entry::normal(vec![1])
        }))
    };
    let snapshot = |index| {
        let mut snapshot = Snapshot::default();
        snapshot.metadata.index = index;
        snapshot
    };
    let mut log = MemoryLog::new(Stored::group(&[1]));
    log.persist(None, None, &entries(2, 2, 6)).unwrap();
    log.persist(None, None, &entries(3, 4, 5)).unwrap();
    assert!(log.persist(None, None, &entries(3, 7, 7)).is_err() && log.compact(snapshot(6)).is_err());
    log.compact(snapshot(2)).unwrap();
    assert_eq!(log.entries_from(0), [entries(2, 3, 3), entries(3, 4, 5)].concat());
    log.persist(None, Some(snapshot(4)), &[]).unwrap();
    assert_eq!((log.last_index(), log.stored().applied), (4, 4));
}
