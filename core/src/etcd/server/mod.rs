//! The server for JSON and gRPC, in front of a store or a proxy: connections, logins, and the services for locks,
//! elections, members and maintenance.
//!
//! It may import every folder but `client`.

mod about;
mod accounts;
mod admission;
mod front;
#[cfg(feature = "grpc")]
mod grpc;
mod layers;
mod machine;
#[cfg(feature = "grpc")]
mod passwords;
mod serve;
mod service;
mod standalone;

pub use about::About;
pub use accounts::Accounts;
pub use admission::{Admission, Refusal};
pub use front::{Front, FrontOutput};
pub use machine::Gateway;
#[cfg(feature = "grpc")]
pub use passwords::PasswordFilter;
