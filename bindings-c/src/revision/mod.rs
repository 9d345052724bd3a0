//! etcd's history of every key, and what its clients do. File by file as the core has them.

pub mod cache;
pub mod client;
pub mod gateway;
pub mod ids;
pub mod layers;
pub mod output;
pub mod store;

use quorate::revision::{Error, InvalidMessage, InvalidSnapshot, KeyValue};

use crate::bytes::quorate_bytes;
use crate::machine::coded;

coded!(Error, InvalidMessage, InvalidSnapshot);

/// A key as it was at one revision.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_revision_key_value {
    /// The key.
    pub key: quorate_bytes,
    /// Its value.
    pub value: quorate_bytes,
    /// The revision in which it was created last. 0 in the event of its deletion.
    pub create_revision: i64,
    /// The revision in which it was changed last.
    pub mod_revision: i64,
    /// How often it was put since it was created. 0 in the event of its deletion.
    pub version: i64,
    /// The lease that it lives by; 0 for none.
    pub lease: i64,
}

/// Keys that were found, and what C sees of them.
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
    /// A view of a key that is kept elsewhere.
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

    /// None.
    fn none() -> Self {
        let nothing = quorate_bytes {
            data: core::ptr::null(),
            len: 0,
        };
        Self {
            key: nothing,
            value: nothing,
            create_revision: 0,
            mod_revision: 0,
            version: 0,
            lease: 0,
        }
    }
}
