//! The limit on open files. The usual 1,024 would allow only 50 worlds, or 1,000 connections.

use std::sync::LazyLock;

use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

/// The limits to try. macOS may refuse the first, although its hard limit allows it.
const WANTED: [u64; 2] = [1 << 20, 10_240];

/// The limit that the process has inherited.
pub(crate) static INHERITED: LazyLock<Rlimit> = LazyLock::new(|| getrlimit(Resource::Nofile));

/// Raises the soft limit as far as the system allows.
pub(crate) fn raise_limit() {
    let Rlimit { current, maximum } = *INHERITED;
    for wanted in WANTED.map(|wanted| maximum.map_or(wanted, |maximum| maximum.min(wanted))) {
        let raised = Rlimit {
            current: Some(wanted),
            maximum,
        };
        if current.is_none_or(|current| current >= wanted) || setrlimit(Resource::Nofile, raised).is_ok() {
            return;
        }
    }
}
