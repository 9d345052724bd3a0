//! Watching masters, replicas and other sentinels, and deciding which are down.

pub(crate) mod connections;
pub(crate) mod down;
pub(crate) mod groups;
pub(crate) mod hello;
pub(crate) mod hello_cache;
pub(crate) mod hostnames;
pub(crate) mod info;
pub(crate) mod info_replies;
pub(crate) mod instance;
pub(crate) mod links;
pub(crate) mod periodic;
pub(crate) mod replies;
pub(crate) mod schedule;
pub(crate) mod tilt;
