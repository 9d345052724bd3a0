//! The bytes that the client, the proxy and the server have in common: HTTP/1, the gateway's bodies and errors, gRPC,
//! and the size limits.
//!
//! It may import `api`, `store` and `recipes`.

pub(super) mod fields;
#[cfg(feature = "grpc")]
pub(crate) mod grpc;
pub(super) mod http;
pub(super) mod limits;
pub(crate) mod sockets;
pub(super) mod status;
pub(crate) mod text;
