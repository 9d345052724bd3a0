//! etcd's multi-version key-value store and its client recipes. File names follow the core's.

pub mod cache;
pub mod client;
pub mod cluster;
pub mod gateway;
pub mod ids;
pub mod layers;
pub mod output;
pub mod store;

use core::ffi::c_char;

use quorate::revision::{Error, InvalidMessage, InvalidSnapshot, KeyValue};

use crate::bytes::{quorate_bytes, slice};
use crate::error::quorate_status;
use crate::machine::coded;
use crate::text::read;

coded!(Error, InvalidMessage, InvalidSnapshot);

/// {@core revision::KeyValue}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_revision_key_value {
    pub key: quorate_bytes,
    pub value: quorate_bytes,
    pub create_revision: i64,
    pub mod_revision: i64,
    pub version: i64,
    pub lease: i64,
}

/// The result of a range read, and the C structs behind its view.
#[derive(Default)]
struct Found {
    kvs: Vec<KeyValue>,
    views: Vec<quorate_revision_key_value>,
}

impl Found {
    fn keep(&mut self, kvs: Vec<KeyValue>) -> &[quorate_revision_key_value] {
        self.kvs = kvs;
        self.views = self.kvs.iter().map(quorate_revision_key_value::of).collect();
        &self.views
    }
}

impl quorate_revision_key_value {
    /// Returns a view that borrows from `kv`.
    fn of(kv: &KeyValue) -> Self {
        Self {
            key: quorate_bytes::of(&kv.key),
            value: quorate_bytes::of(&kv.value),
            create_revision: kv.create_revision,
            mod_revision: kv.mod_revision,
            version: kv.version,
            lease: kv.lease,
        }
    }

    /// Returns the value for an absent key: all fields are 0 or NULL.
    fn none() -> Self {
        let empty = quorate_bytes {
            data: core::ptr::null(),
            len: 0,
        };
        Self {
            key: empty,
            value: empty,
            create_revision: 0,
            mod_revision: 0,
            version: 0,
            lease: 0,
        }
    }
}

/// Copies an array of strings.
///
/// # Safety
/// `strings` is NULL or has `count` elements, each of which is NULL or a C string.
unsafe fn read_all(strings: *const *const c_char, count: usize) -> Result<Vec<String>, quorate_status> {
    // SAFETY: the caller guarantees the array and its elements.
    unsafe {
        slice(strings, count)?
            .iter()
            .map(|string| read(*string).map(Into::into))
            .collect()
    }
}
