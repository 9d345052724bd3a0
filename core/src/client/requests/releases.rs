//! Keeps a lock's release until a server has answered it. It is safe to repeat, and a lost one leaves the lock held.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use super::lock::LOCK_RELEASE;

#[derive(Clone, Debug)]
pub(crate) struct Release {
    pub(crate) argv: Vec<Vec<u8>>,
    /// Whether the client has submitted it again by itself, so that no caller gets its outcome.
    pub(crate) is_repeated: bool,
}

/// The releases in flight, by request.
#[derive(Clone, Debug, Default)]
pub(crate) struct Releases(BTreeMap<u64, Release>);

impl Releases {
    /// Remembers a script's command if it is a release.
    pub(crate) fn submitted(&mut self, request: u64, argv: &[&[u8]], is_repeated: bool) {
        if argv.get(1) == Some(&LOCK_RELEASE.as_bytes()) {
            let argv = argv.iter().map(|word| word.to_vec()).collect();
            self.0.insert(request, Release { argv, is_repeated });
        }
    }

    #[inline]
    pub(crate) fn contains(&self, request: u64) -> bool {
        !self.0.is_empty() && self.0.contains_key(&request)
    }

    pub(crate) fn remove(&mut self, request: u64) -> Option<Release> {
        self.0.remove(&request)
    }
}
