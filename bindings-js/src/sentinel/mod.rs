//! The sentinel and client-side discovery. One call returns a batch of outputs.

pub mod discovery;
mod error;
mod reply;
pub mod server;
