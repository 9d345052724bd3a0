//! The settings, `sentinel.conf`, and the writing of what must survive a restart.

pub(crate) mod disk;
pub(crate) mod file;
pub(crate) mod lines;
pub(crate) mod settings;
