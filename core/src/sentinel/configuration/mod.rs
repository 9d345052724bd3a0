//! The settings, `sentinel.conf`, and the writing of what must survive a restart.

pub(crate) mod disk;
pub(crate) mod persisted_state;
pub(crate) mod settings;
pub(crate) mod syntax;
