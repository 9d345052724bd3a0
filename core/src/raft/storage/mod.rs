//! What a node needs of its disk: at the first start, at a restart, and when it hangs.

pub(crate) mod bootstrap;
pub(crate) mod hung_disk;
pub(crate) mod memory_log;
pub(crate) mod restart;
