//! Runs the test scripts of other implementations on Quorate's core, and says where the two differ.
//!
//! So far: the scripts of etcd-io/raft ([`raft`]), which are written in the format of [`datadriven`], recorded runs of Redis
//! Sentinel ([`sentinel`]), and recorded answers of etcd ([`revision`]).

pub mod datadriven;
mod jsonl;
pub mod raft;
pub mod revision;
pub mod sentinel;
