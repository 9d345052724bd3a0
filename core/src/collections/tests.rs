//! Compares the collections with the standard library's, on random operations.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::vec::Vec;
use core::ops::{Bound, RangeBounds};

use proptest::prelude::*;

use super::*;

fn steps() -> impl Strategy<Value = Vec<(u8, u8, u8)>> {
    prop::collection::vec((0..32_u8, 0..96_u8, any::<u8>()), 0..300)
}

fn bounds() -> impl Strategy<Value = (Bound<u8>, Bound<u8>)> {
    let bound = || {
        (0..3_usize, 0..100_u8)
            .prop_map(|(kind, key)| [Bound::Included(key), Bound::Excluded(key), Bound::Unbounded][kind])
    };
    (bound(), bound())
}

proptest! {
    #[test]
    fn a_map_behaves_and_is_stored_like_a_b_tree(steps in steps(), bounds in bounds()) {
        let (mut ours, mut tree) = (SortedMap::new(), BTreeMap::new());
        for (operation, key, value) in steps {
            match operation {
                0 => {
                    ours.retain(|key, _| key % 8 != value % 8);
                    tree.retain(|key, _| key % 8 != value % 8);
                }
                1 => prop_assert!(ours.iter_mut().eq(&mut tree)),
                2 => prop_assert!(ours.values_mut().eq(tree.values_mut())),
                3 => prop_assert_eq!(ours.pop_first(), tree.pop_first()),
                4..12 => prop_assert_eq!(ours.remove(&key), tree.remove(&key)),
                12..16 => prop_assert_eq!(ours.entry(key).or_insert(value), tree.entry(key).or_insert(value)),
                _ => prop_assert_eq!(ours.insert(key, value), tree.insert(key, value)),
            }
            prop_assert_eq!(ours.get(&value), tree.get(&value));
            prop_assert_eq!(ours.get_by(|known| known.cmp(&value)), tree.get(&value));
            prop_assert_eq!(ours.first_key_value(), tree.first_key_value());
            prop_assert_eq!(ours.last_key_value(), tree.last_key_value());
        }
        prop_assert!(ours.range(bounds).eq(tree.iter().filter(|(key, _)| bounds.contains(key))));
        prop_assert!(ours.values().rev().eq(tree.values().rev()));
        prop_assert_eq!(format!("{ours:#?}"), format!("{tree:#?}"));
        #[cfg(feature = "serde")]
        {
            prop_assert_eq!(crate::saved::encode(&ours), crate::saved::encode(&tree));
            let json = serde_json::to_string(&tree)?;
            prop_assert_eq!(&serde_json::to_string(&ours)?, &json);
            prop_assert_eq!(&serde_json::from_str::<SortedMap<u8, u8>>(&json)?, &ours);
        }
        prop_assert!(ours.clone().into_values().eq(tree.values().copied()));
        prop_assert!(ours.into_iter().eq(tree));
    }

    #[test]
    fn a_set_stays_balanced_and_behaves_like_a_b_tree(steps in steps(), bounds in bounds(), other: BTreeSet<u8>) {
        let (mut ours, mut tree) = (SortedSet::new(), BTreeSet::new());
        for (operation, key, value) in steps {
            match operation {
                0 => {
                    ours.retain(|key| key % 8 != value % 8);
                    tree.retain(|key| key % 8 != value % 8);
                }
                1 => prop_assert_eq!(ours.pop_first(), tree.pop_first()),
                2..12 => prop_assert_eq!(ours.remove(&key), tree.remove(&key)),
                _ => prop_assert_eq!(ours.insert(key), tree.insert(key)),
            }
            ours.order.assert_valid();
            prop_assert_eq!((ours.first(), ours.last()), (tree.first(), tree.last()));
        }
        let (mut range, mut expected) = (ours.range(bounds), tree.iter().filter(|key| bounds.contains(key)));
        for _ in 0..=tree.len() {
            prop_assert_eq!((range.next(), range.next_back()), (expected.next(), expected.next_back()));
        }
        let ours_other = SortedSet::from_iter(other.iter().rev().copied());
        prop_assert!(ours.difference(&ours_other).eq(tree.difference(&other)));
        prop_assert_eq!(ours.is_disjoint(&ours_other), tree.is_disjoint(&other));
        prop_assert_eq!((ours == ours_other, ours.cmp(&ours_other)), (tree == other, tree.cmp(&other)));
        prop_assert_eq!(format!("{ours:#?}"), format!("{tree:#?}"));
        #[cfg(feature = "serde")]
        {
            prop_assert_eq!(crate::saved::encode(&ours), crate::saved::encode(&tree));
            prop_assert_eq!(&serde_json::from_str::<SortedSet<u8>>(&serde_json::to_string(&tree)?)?, &ours);
        }
        prop_assert!(ours.into_iter().eq(tree));
    }

    #[test]
    fn the_shared_sort_is_stable(mut ours in prop::collection::vec((0..8_u8, any::<u8>()), 0..64)) {
        let mut standard = ours.clone();
        standard.sort_by_key(|(key, _)| *key);
        ours.shared_sort_by_key(|(key, _)| *key);
        prop_assert_eq!(ours, standard);
    }
}

#[test]
fn a_set_frees_its_memory_after_a_burst() {
    let mut set = SortedSet::from_iter(0..10_000);
    while set.pop_first().is_some() {}
    assert!(set.keys.capacity() <= 64);
}
