//! Node addresses.

use core::ffi::c_char;

use quorate::cluster::Address;

use crate::error::quorate_status;
use crate::text::{Texts, read};

/// A cluster node's host and client port. {@members cluster::Address}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_address {
    /// The IP address or host name, NUL-terminated and without brackets. In a result, NULL means that there is no
    /// address.
    pub host: *const c_char,
    /// The TCP port.
    pub port: u16,
}

impl quorate_cluster_address {
    pub(crate) fn of(address: &Address, texts: &mut Texts) -> Self {
        Self {
            host: texts.keep(&address.host),
            port: address.port,
        }
    }

    pub(super) fn of_some(address: Option<&Address>, texts: &mut Texts) -> Self {
        let none = Self {
            host: core::ptr::null(),
            port: 0,
        };
        address.map_or(none, |address| Self::of(address, texts))
    }

    /// # Safety
    /// `host` is NULL or NUL-terminated.
    pub(super) unsafe fn to_core(self) -> Result<Address, quorate_status> {
        // SAFETY: the caller guarantees that `host` is NULL or NUL-terminated.
        Ok(Address::new(unsafe { read(self.host) }?, self.port))
    }
}
