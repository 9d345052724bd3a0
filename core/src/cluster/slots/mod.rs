//! Maps keys to hash slots as the server's `keyHashSlot` does, one at a time or in batches.

#[cfg(all(target_arch = "x86_64", not(miri)))]
#[allow(unsafe_code)]
mod clmul;
mod tag;

use alloc::vec::Vec;

use crc16::{State, XMODEM};
use memchr::memchr;
pub use tag::{Tag, UnknownSlot, tag_for_slot};

/// The number of hash slots in a cluster. Slots are numbered from 0.
pub const SLOTS: u16 = 16384;

/// Returns the part of `key` that is hashed: its hash tag if it has one, otherwise the whole key.
///
/// The tag is the bytes between the first `{` and the first `}` after it. Only that pair counts: if it is missing or
/// empty, the whole key is hashed, even if another pair follows.
///
/// ```
/// use quorate::cluster::hash_tag;
///
/// assert_eq!(hash_tag(b"{user1000}.following"), b"user1000");
/// assert_eq!(hash_tag(b"foo{{bar}}zap"), b"{bar");
/// assert_eq!(hash_tag(b"foo{}{bar}"), b"foo{}{bar}");
/// ```
#[inline]
pub fn hash_tag(key: &[u8]) -> &[u8] {
    let Some(open) = memchr(b'{', key) else {
        return key;
    };
    let after = &key[open + 1..];
    match memchr(b'}', after) {
        None | Some(0) => key,
        Some(close) => &after[..close],
    }
}

/// Returns the hash slot of `key`, below [`SLOTS`], as `CLUSTER KEYSLOT` does. Takes time linear in the key's length.
///
/// ```
/// assert_eq!(quorate::cluster::key_slot(b"foo{bar}"), quorate::cluster::key_slot(b"bar"));
/// ```
#[inline]
pub fn key_slot(key: &[u8]) -> u16 {
    #[cfg(all(target_arch = "x86_64", not(miri)))]
    if let Some(checksum) = clmul::checksum(key) {
        return checksum % SLOTS;
    }
    checksum(hash_tag(key)) % SLOTS
}

/// Returns the CRC-16 that Redis Cluster hashes keys with.
fn checksum(bytes: &[u8]) -> u16 {
    State::<XMODEM>::calculate(bytes)
}

/// Returns the hash slot of each key, in order.
///
/// ```
/// assert_eq!(quorate::cluster::key_slots(&["foo", "bar"]), [12182, 5061]);
/// ```
pub fn key_slots<K: AsRef<[u8]>>(keys: &[K]) -> Vec<u16> {
    keys.iter().map(|key| key_slot(key.as_ref())).collect()
}

/// Writes the hash slot of `keys[i]` to `out[i]`, without allocating. Any further elements of `out` are unchanged.
///
/// # Errors
/// [`SlotsError::BufferTooSmall`] if `out` is shorter than `keys`. Nothing is written in that case.
///
/// ```
/// let mut slots = [0; 2];
/// quorate::cluster::key_slots_into(&["foo", "bar"], &mut slots)?;
/// assert_eq!(slots, [12182, 5061]);
/// # Ok::<(), quorate::cluster::SlotsError>(())
/// ```
pub fn key_slots_into<K: AsRef<[u8]>>(keys: &[K], out: &mut [u16]) -> Result<(), SlotsError> {
    let found = out.len();
    let out = out.get_mut(..keys.len()).ok_or(SlotsError::BufferTooSmall {
        needed: keys.len(),
        found,
    })?;
    for (key, slot) in keys.iter().zip(out) {
        *slot = key_slot(key.as_ref());
    }
    Ok(())
}

/// An error from [`key_slots_into`].
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum SlotsError {
    /// The output buffer has fewer elements than there are keys.
    #[error("the buffer must hold {needed} slots, found room for {found}")]
    BufferTooSmall {
        /// The number of keys.
        needed: usize,
        /// The length of the buffer, in slots.
        found: usize,
    },
}

impl SlotsError {
    /// Returns the stable error code, which is the same in every binding.
    pub fn code(&self) -> &'static str {
        match self {
            Self::BufferTooSmall { .. } => "buffer_too_small",
        }
    }
}

/// Groups keys by hash slot. Returns the indices into `keys` for each slot that occurs.
///
/// This is the first step in splitting a command across a cluster, because a server only accepts keys of one slot per
/// command. Takes linear time for many keys, and `n log n` for few.
///
/// # Panics
/// If there are more than `u32::MAX` keys: the indices are 32 bits wide.
///
/// ```
/// let groups = quorate::cluster::group_by_slot(&["{a}1", "b", "{a}2"]);
/// assert_eq!(groups.iter().collect::<Vec<_>>(), [(3300, &[1][..]), (15495, &[0, 2])]);
/// assert_eq!(groups.get(15495), [0, 2]);
/// ```
pub fn group_by_slot<K: AsRef<[u8]>>(keys: &[K]) -> SlotGroups {
    assert!(
        u32::try_from(keys.len()).is_ok(),
        "at most u32::MAX keys can be grouped, found {}",
        keys.len()
    );
    SlotGroups::new(&key_slots(keys))
}

/// Key indices grouped by hash slot, returned by [`group_by_slot`]. Groups are in ascending slot order, the indices
/// within a group are ascending, and no group is empty.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SlotGroups {
    /// The slots that occur, ascending.
    slots: Vec<u16>,
    /// The end of each group in `indices`. A group starts where the previous one ends.
    ends: Vec<u32>,
    indices: Vec<u32>,
}

impl SlotGroups {
    /// Below this number of keys, sorting is cheaper than keeping a counter for each of the 16384 slots.
    const FEW: usize = 1024;

    /// Requires fewer than 2^32 slots, each below [`SLOTS`].
    pub(super) fn new(slots: &[u16]) -> Self {
        if slots.len() < Self::FEW {
            Self::by_sorting(slots)
        } else {
            Self::by_counting(slots)
        }
    }

    fn by_sorting(slots: &[u16]) -> Self {
        // The index in the low half keeps the keys of a slot in their order.
        let mut pairs: Vec<u64> = (0u64..)
            .zip(slots)
            .map(|(index, &slot)| u64::from(slot) << 32 | index)
            .collect();
        pairs.sort_unstable();
        let mut groups = Self {
            indices: Vec::with_capacity(pairs.len()),
            ..Self::default()
        };
        for group in pairs.chunk_by(|a, b| a >> 32 == b >> 32) {
            groups.indices.extend(group.iter().map(|&pair| pair as u32));
            groups.slots.push((group[0] >> 32) as u16);
            groups.ends.push(groups.indices.len() as u32);
        }
        groups
    }

    fn by_counting(slots: &[u16]) -> Self {
        let mut next = alloc::vec![0u32; usize::from(SLOTS)];
        for &slot in slots {
            next[usize::from(slot)] += 1;
        }
        let mut groups = Self::default();
        let mut end = 0;
        for (slot, count) in (0..).zip(&mut next) {
            // Turn each slot's key count into the offset of its first key.
            let begin = end;
            end += *count;
            *count = begin;
            if end != begin {
                groups.slots.push(slot);
                groups.ends.push(end);
            }
        }
        groups.indices = alloc::vec![0; slots.len()];
        for (index, &slot) in (0..).zip(slots) {
            let next = &mut next[usize::from(slot)];
            groups.indices[*next as usize] = index;
            *next += 1;
        }
        groups
    }

    /// Returns the number of distinct slots.
    pub fn len(&self) -> usize {
        self.slots.len()
    }

    /// Returns whether there are no keys.
    pub fn is_empty(&self) -> bool {
        self.slots.is_empty()
    }

    /// Returns the indices of the keys in `slot`, or an empty slice if it has none.
    pub fn get(&self, slot: u16) -> &[u32] {
        self.slots.binary_search(&slot).map_or(&[], |group| self.group(group))
    }

    /// Returns an iterator over the slots, each with the indices of its keys.
    pub fn iter(&self) -> SlotGroupsIter<'_> {
        SlotGroupsIter { groups: self, next: 0 }
    }

    /// Returns the key indices of the group with index `group`.
    pub(super) fn group(&self, group: usize) -> &[u32] {
        let begin = if group == 0 { 0 } else { self.ends[group - 1] };
        &self.indices[begin as usize..self.ends[group] as usize]
    }
}

impl<'a> IntoIterator for &'a SlotGroups {
    type Item = (u16, &'a [u32]);
    type IntoIter = SlotGroupsIter<'a>;

    fn into_iter(self) -> SlotGroupsIter<'a> {
        self.iter()
    }
}

/// An iterator over the groups of a [`SlotGroups`], in ascending slot order.
#[derive(Clone, Debug)]
pub struct SlotGroupsIter<'a> {
    groups: &'a SlotGroups,
    next: usize,
}

impl<'a> Iterator for SlotGroupsIter<'a> {
    type Item = (u16, &'a [u32]);

    fn next(&mut self) -> Option<Self::Item> {
        let slot = *self.groups.slots.get(self.next)?;
        self.next += 1;
        Some((slot, self.groups.group(self.next - 1)))
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        let left = self.groups.len() - self.next;
        (left, Some(left))
    }
}

impl ExactSizeIterator for SlotGroupsIter<'_> {}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::string::ToString;
    use proptest::prelude::*;

    /// The hash tag rule of the server's `keyHashSlot`, one byte at a time.
    fn naive_tag(key: &[u8]) -> &[u8] {
        let Some(open) = key.iter().position(|&byte| byte == b'{') else {
            return key;
        };
        let Some(close) = (open + 1..key.len()).find(|&at| key[at] == b'}') else {
            return key;
        };
        if close == open + 1 { key } else { &key[open + 1..close] }
    }

    fn naive_slot(key: &[u8]) -> u16 {
        checksum(naive_tag(key)) % SLOTS
    }

    /// Replies of Redis 7.0.15 to `CLUSTER KEYSLOT`.
    const SERVER: &[(&[u8], u16)] = &[
        (b"", 0),
        (b"123456789", 12739),
        (b"foo", 12182),
        (b"bar", 5061),
        (b"hello", 866),
        (b"x", 16287),
        (b"{x}", 16287),
        (b"{}", 15257),
        (b"{", 4092),
        (b"}", 12090),
        (b"}{", 12793),
        (b"{}{x}", 3257),
        (b"{}foo", 9500),
        (b"foo{}", 5542),
        (b"foo{}{bar}", 8363),
        (b"foo{", 7673),
        (b"foo{bar", 15278),
        (b"{{bar}}", 4015),
        (b"{bar", 4015),
        (b"foo{{bar}}zap", 4015),
        (b"foo{bar}{zap}", 5061),
        (b"foo{bar}zap", 5061),
        (b"}a{b}", 3300),
        (b"b", 3300),
        (b"{user1000}.following", 3443),
        (b"user1000", 3443),
        (b"\xff\xfe", 3374),
        (b"\0", 0),
        (b"\0\0", 0),
        (b"{\0}a", 0),
        (b"{\xff}", 7920),
        (b"\xff", 7920),
        (b"\xed\xa0\x80", 11926),
        (b"\xef\xbf\xbd", 13381),
        (&[b'a'; 16384], 2132),
        (
            &[0x53, 0x99, 0x86, 0x76, 0xe5, 0xd6, 0xf4, 0x4b, 0x8c, 0x25, 0xd7, 0xd7],
            5463,
        ),
    ];

    /// Vectors from the tests of client libraries.
    const CLIENTS: &[(&str, u16)] = &[
        ("123465", 1492),
        ("foobar", 12325),
        ("abcdefghijklmnopqrstuvwxyz", 9132),
        ("gsdfhan$%^&*(sdgsdnhshcs", 15532),
        ("h8a9sd{foobar}}{asd}}", 12325),
        ("{foobar", 16235),
        ("foobar{}", 4435),
        ("éêe", 13690),
        ("àâa", 3872),
        ("漢字", 14191),
        ("汉字", 16196),
        ("호텔", 4350),
        ("\u{1F480}", 9284),
        ("\u{10000}", 11620),
        ("{}foobar", 14573),
        ("{}*\u{2}", 3932),
        ("{*}\u{2}", 1320),
        ("foo{123456789", 10378),
        ("foo}123456789", 6965),
        ("8xjx7vWrfPq54mKfFD3Y1CcjjofpnAcQ", 5458),
        ("51", 7186),
        ("1337", 4314),
    ];

    #[test]
    fn slots_are_those_of_the_server_and_its_clients() {
        let clients = CLIENTS.iter().map(|&(key, slot)| (key.as_bytes(), slot));
        for (key, slot) in SERVER.iter().copied().chain(clients) {
            assert_eq!(key_slot(key), slot, "{:?}", key.escape_ascii().to_string());
            assert_eq!(
                key_slots(&[key, b"other", key])[2],
                slot,
                "{:?}",
                key.escape_ascii().to_string()
            );
        }
    }

    #[test]
    fn only_the_first_pair_of_braces_counts() {
        for (key, tag) in [
            ("", ""),
            ("abc{}", "abc{}"),
            ("a{b}", "b"),
            ("{x}", "x"),
            ("{}{x}", "{}{x}"),
            ("a{bc", "a{bc"),
            ("}a{b}", "b"),
            ("{{bar}}", "{bar"),
            ("01234567{89abcdef}", "89abcdef"),
            ("0123456{}89abcdef", "0123456{}89abcdef"),
        ] {
            assert_eq!(hash_tag(key.as_bytes()), tag.as_bytes(), "{key}");
        }
    }

    #[test]
    fn every_string_of_braces_hashes_like_the_naive_rule() {
        // All strings of up to six of these bytes, which covers every order of braces. The prefixes shift them across
        // word boundaries.
        for len in 0..=if cfg!(miri) { 3 } else { 6 } {
            for number in 0..4usize.pow(len) {
                let key: Vec<u8> = (0..len)
                    .map(|digit| b"{}a\xfb"[number / 4usize.pow(digit) % 4])
                    .collect();
                for front in [0, 5, 8, 13, 61, 70] {
                    let key = [
                        &b"xxxxxxx-xxxxxxx-xxxxxxx-xxxxxxx-xxxxxxx-xxxxxxx-xxxxxxx-xxxxxxx-xxxxxxx-"[..front],
                        &key,
                    ]
                    .concat();
                    assert_eq!(hash_tag(&key), naive_tag(&key), "{:?}", key.escape_ascii().to_string());
                    assert_eq!(key_slot(&key), naive_slot(&key), "{}", key.escape_ascii());
                }
            }
        }
    }

    #[test]
    fn a_buffer_that_is_too_small_is_left_alone() {
        let mut out = [7; 3];
        let error = key_slots_into(&["a", "b", "c", "d"], &mut out).unwrap_err();
        assert_eq!(error, SlotsError::BufferTooSmall { needed: 4, found: 3 });
        assert_eq!(error.code(), "buffer_too_small");
        assert_eq!(error.to_string(), "the buffer must hold 4 slots, found room for 3");
        assert_eq!(out, [7; 3]);
        key_slots_into(&["foo"], &mut out).unwrap();
        assert_eq!(out, [12182, 7, 7]);
        key_slots_into::<&str>(&[], &mut []).unwrap();
    }

    #[test]
    fn no_keys_make_no_groups() {
        let groups = group_by_slot::<&str>(&[]);
        assert!(groups.is_empty());
        assert_eq!(groups.iter().next(), None);
        assert!(groups.get(0).is_empty());
    }

    fn naive_groups(slots: &[u16]) -> Vec<(u16, Vec<u32>)> {
        let mut groups = alloc::collections::BTreeMap::<u16, Vec<u32>>::new();
        for (index, &slot) in slots.iter().enumerate() {
            groups.entry(slot).or_default().push(index as u32);
        }
        groups.into_iter().collect()
    }

    proptest! {
        #![proptest_config(ProptestConfig { cases: if cfg!(miri) { 4 } else { 256 }, ..ProptestConfig::default() })]

        /// Arbitrary keys, many with braces, match the naive rule: singly, through the `const` function and in a batch.
        #[test]
        fn any_keys_hash_like_the_naive_rule(
            keys in prop::collection::vec(
                prop::collection::vec(prop_oneof![4 => any::<u8>(), 1 => Just(b'{'), 1 => Just(b'}')], 0..200), 0..8)
        ) {
            let naive: Vec<u16> = keys.iter().map(|key| naive_slot(key)).collect();
            prop_assert_eq!(keys.iter().map(|key| key_slot(key)).collect::<Vec<_>>(), &naive[..]);
            prop_assert_eq!(key_slots(&keys), &naive[..]);
        }

        /// Both grouping algorithms list each key once, by slot and in order.
        #[test]
        fn groups_hold_each_key_once(slots in prop::collection::vec(prop_oneof![0..SLOTS, 0..8u16], 0..300)) {
            for groups in [SlotGroups::by_sorting(&slots), SlotGroups::by_counting(&slots)] {
                let found: Vec<_> = groups.iter().map(|(slot, indices)| (slot, indices.to_vec())).collect();
                prop_assert_eq!(&found, &naive_groups(&slots));
                prop_assert_eq!(groups.iter().len(), found.len());
                for (slot, indices) in &found {
                    prop_assert_eq!(groups.get(*slot), &indices[..]);
                }
            }
        }
    }
}
