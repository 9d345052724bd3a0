//! Test builds include this crate, so that cargo gives every crate the same features as in the wheel and compiles the
//! core only once.
//!
//! Its doctests are the Rust examples of the READMEs and the manual.
#![doc(test(attr(deny(deprecated))))]

#[cfg(doctest)]
#[doc = include_str!("../../../README.md")]
pub mod readme {}

#[cfg(doctest)]
#[doc = include_str!("../../../core/README.md")]
pub mod core {}

#[cfg(doctest)]
#[doc = include_str!("../../../docs/teaching/build-on-raft.md")]
pub mod build_on_raft {}

#[cfg(doctest)]
#[doc = include_str!("../../../docs/teaching/reference/cluster-node.md")]
pub mod cluster_node {}

#[cfg(doctest)]
#[doc = include_str!("../../../docs/clients/reference/cluster.md")]
pub mod cluster {}

#[cfg(doctest)]
#[doc = include_str!("../../../docs/clients/reference/etcd-clients.md")]
pub mod etcd_clients {}

#[cfg(doctest)]
#[doc = include_str!("../../../docs/testing/reference/gateway.md")]
pub mod gateway {}

#[cfg(doctest)]
#[doc = include_str!("../../../docs/testing/reference/guests.md")]
pub mod guests {}

#[cfg(doctest)]
#[doc = include_str!("../../../docs/clients/reference/ids.md")]
pub mod ids {}

#[cfg(doctest)]
#[doc = include_str!("../../../docs/teaching/reference/replication.md")]
pub mod replication {}

#[cfg(doctest)]
#[doc = include_str!("../../../docs/clients/reference/resp.md")]
pub mod resp {}

#[cfg(doctest)]
#[doc = include_str!("../../../docs/teaching/reference/revision.md")]
pub mod revision {}

#[cfg(doctest)]
#[doc = include_str!("../../../docs/teaching/reference/sentinel.md")]
pub mod sentinel {}

#[cfg(doctest)]
#[doc = include_str!("../../../docs/testing/reference/simulator.md")]
pub mod simulator {}

#[cfg(doctest)]
#[doc = include_str!("../../../docs/clients/write-a-client.md")]
pub mod write_a_client {}
