//! All of etcd but Raft. Users import it from [`crate::revision`], under the names that releases have fixed.
//!
//! | Folder | Public path below `revision` |
//! |---|---|
//! | `api`, `store` | The module itself |
//! | `recipes` | `client` |
//! | `client` | `cluster`, and `gateway::HttpClient` |
//! | `proxy` | `proxy` |
//! | `wire`, `server` | `gateway` |

pub(crate) mod api;
pub mod client;
pub mod proxy;
pub mod recipes;
#[cfg(feature = "gateway")]
pub(crate) mod server;
pub(crate) mod store;
#[cfg(feature = "gateway")]
pub(crate) mod wire;
