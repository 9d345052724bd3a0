//! The Raft node. Each operation takes one WebAssembly call, including its arguments and results.

mod codec;
mod error;
mod macros;
pub mod members;
pub mod node;
pub mod ready;
pub mod wire;
