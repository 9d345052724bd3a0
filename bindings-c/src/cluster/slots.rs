//! Hash slots.

use core::ffi::c_char;

use quorate::cluster::{group_by_slot, hash_tag, key_slot, key_slots_into, tag_for_slot};

use crate::boundary;
use crate::bytes::{checked, quorate_bytes, room, slice};
use crate::error::*;
use crate::handle::put;

/// The number of hash slots in a cluster. Slots are numbered from 0.
pub const QUORATE_CLUSTER_SLOTS: u32 = 16384;

/// The size of a buffer that fits any tag of quorate_cluster_tag_for_slot, including its NUL.
pub const QUORATE_CLUSTER_TAG_SIZE: usize = 4;

/// The keys of one hash slot, as quorate_cluster_group_by_slot returns them.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_group {
    /// The index in `order` at which the group starts.
    pub first: usize,
    /// The number of keys in the group, at least 1.
    pub count: usize,
    /// The hash slot, from 0 to 16383.
    pub slot: u16,
}

/// Finds the part of a key that is hashed: its hash tag if it has one, otherwise the whole key. The key is the `len`
/// bytes at `key`, and `tag` receives a view into them.
///
/// The tag is the bytes between the first `{` and the first `}` after it. If that pair is missing or empty, the whole
/// key is hashed.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_hash_tag(
    key: *const u8,
    len: usize,
    tag: *mut quorate_bytes,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `key` has `len` readable bytes.
        let key = unsafe { slice(key, len) }?;
        // SAFETY: the header requires that `tag` is NULL or writable.
        unsafe { put(tag, quorate_bytes::of(hash_tag(key))) }?;
        Ok(QUORATE_OK)
    })
}

/// Returns the hash slot of the `len` bytes at `key`, from 0 to 16383, as `CLUSTER KEYSLOT` does. Returns a negative
/// quorate_status for an invalid argument.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_key_slot(key: *const u8, len: usize) -> i32 {
    // SAFETY: the header requires that `key` has `len` readable bytes.
    boundary::guard(|| match unsafe { slice(key, len) } {
        Ok(key) => i32::from(key_slot(key)),
        Err(status) => status as i32,
    })
}

/// Writes the hash slot of each of the `count` keys at `keys` to `slots`, which must have room for `count` elements.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_key_slots(
    keys: *const quorate_bytes,
    count: usize,
    slots: *mut u16,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `keys` has `count` readable views.
        let keys = unsafe { checked(keys, count) }?;
        // SAFETY: the header requires that `slots` has `count` writable elements.
        let slots = unsafe { room(slots, count) }?;
        slots.fill(core::mem::MaybeUninit::new(0));
        // SAFETY: the previous line initialized every element.
        let slots = unsafe { &mut *(core::ptr::from_mut(slots) as *mut [u16]) };
        key_slots_into(keys, slots).map_err(|error| quorate_status::of_code(error.code()))?;
        Ok(QUORATE_OK)
    })
}

/// Groups the `count` keys at `keys` by hash slot.
///
/// `order` must have room for `count` elements. It receives the keys' indices, group after group: groups in ascending
/// slot order, and the keys of a group in their original order. `groups` has room for `cap` elements; the smaller of
/// `count` and 16,384 is always enough. `group_count` receives the number of groups.
///
/// If there are more than `cap` groups, it writes only `group_count` and returns QUORATE_ERR_BUFFER_TOO_SMALL. Returns
/// QUORATE_ERR_INVALID_ARGUMENT for 2^32 keys or more.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_group_by_slot(
    keys: *const quorate_bytes,
    count: usize,
    order: *mut u32,
    groups: *mut quorate_cluster_group,
    cap: usize,
    group_count: *mut usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `keys` has `count` readable views.
        let keys = unsafe { checked(keys, count) }?;
        if u32::try_from(count).is_err() {
            return Err(QUORATE_ERR_INVALID_ARGUMENT);
        }
        if group_count.is_null() {
            return Err(QUORATE_ERR_NULL);
        }
        // SAFETY: the header requires that `order` has `count` writable elements, and `groups` has `cap` writable
        // elements.
        let (order, outputs) = unsafe { (room(order, count)?, room(groups, cap)?) };
        let found = group_by_slot(keys);
        let all = found.iter().count();
        // SAFETY: the header requires that `group_count` is NULL or writable.
        unsafe { put(group_count, all) }?;
        if all > cap {
            return Err(QUORATE_ERR_BUFFER_TOO_SMALL);
        }
        let mut first = 0;
        for ((slot, indices), output) in found.iter().zip(outputs) {
            for (to, &index) in order[first..].iter_mut().zip(indices) {
                to.write(index);
            }
            output.write(quorate_cluster_group {
                first,
                count: indices.len(),
                slot,
            });
            first += indices.len();
        }
        Ok(QUORATE_OK)
    })
}

/// Writes to `buf` the shortest alphanumeric hash tag that hashes to `slot`, NUL-terminated. Of several, it chooses the
/// first in the order `0-9A-Za-z`. Put the tag in braces in a key to choose the key's slot. A `cap` of
/// QUORATE_CLUSTER_TAG_SIZE bytes is always enough.
///
/// Returns QUORATE_ERR_UNKNOWN_SLOT if `slot` is above 16383, or QUORATE_ERR_BUFFER_TOO_SMALL if the tag does not fit.
/// Nothing is written then.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_tag_for_slot(slot: u32, buf: *mut c_char, cap: usize) -> quorate_status {
    boundary::status(|| {
        let slot = u16::try_from(slot).map_err(|_| QUORATE_ERR_UNKNOWN_SLOT)?;
        let tag = tag_for_slot(slot).map_err(|error| quorate_status::of_code(error.code()))?;
        if buf.is_null() {
            return Err(QUORATE_ERR_NULL);
        }
        if tag.len() >= cap {
            return Err(QUORATE_ERR_BUFFER_TOO_SMALL);
        }
        // SAFETY: the header requires that `buf` has `cap` writable bytes, and the tag and its NUL fit in those.
        let outputs = unsafe { room(buf, tag.len() + 1) }?;
        for (to, from) in outputs.iter_mut().zip(tag.bytes().chain([0])) {
            to.write(from as c_char);
        }
        Ok(QUORATE_OK)
    })
}
