//! Pages and counts in stores that are large enough for a tree of three levels, against a plain set for each revision.

use std::collections::{BTreeMap, BTreeSet};

use quorate::revision::*;

use crate::etcd::Dice;

#[test]
fn pages_and_counts_are_right_at_every_revision_that_is_kept() {
    let key = |number: u64| format!("{number:05}").into_bytes();
    for profile in [Profile::Latest, Profile::V3_4] {
        let (mut dice, config) = (
            Dice(7),
            Config {
                profile,
                ..Config::default()
            },
        );
        let mut store = Store::new(config.clone());
        let (mut live, mut past) = (BTreeSet::new(), BTreeMap::new());
        for round in 0..60 {
            for _ in 0..600 {
                let number = dice.below(20_000);
                live.insert(number);
                store
                    .put(&PutRequest {
                        key: key(number),
                        ..Default::default()
                    })
                    .unwrap();
            }
            let from = dice.below(20_000);
            let gone = if round == 44 {
                0..20_000
            } else {
                from..from + dice.below(3_000)
            };
            live.retain(|number| !gone.contains(number));
            store
                .delete_range(&DeleteRangeRequest {
                    key: key(gone.start),
                    range_end: key(gone.end),
                    prev_kv: false,
                })
                .unwrap();
            past.insert(store.revision(), live.clone());
            if round % 9 == 8 {
                let revision = *past.keys().nth_back(if round == 44 { 0 } else { 4 }).unwrap();
                store
                    .compact(&CompactionRequest {
                        revision,
                        physical: round % 2 == 0,
                    })
                    .unwrap();
                past = past.split_off(&revision);
            }
            if round == 30 {
                store = Store::from_snapshot(config.clone(), &store.snapshot()).unwrap();
            }
            for (&revision, live) in &past {
                let (from, limit) = (dice.below(20_000), 1 + dice.below(150));
                let end = from + dice.below(20_000);
                let range_end = if end > 25_000 { vec![0] } else { key(end) };
                let request = RangeRequest {
                    key: key(from),
                    range_end,
                    revision,
                    limit: limit as i64,
                    ..Default::default()
                };
                let (page, count) = (store.range(&request).unwrap(), live.range(from..end).count() as u64);
                assert_eq!((page.count as u64, page.more), (count, count > limit), "{request:?}");
                let wanted = live.range(from..end).take(limit as usize).map(|number| key(*number));
                assert!(page.kvs.iter().map(|kv| kv.key.to_vec()).eq(wanted), "{request:?}");
            }
        }
    }
}
