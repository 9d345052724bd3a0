//! etcd's gRPC API, without HTTP/2: frames, methods and protobuf messages.

// Design decisions:
// - A gRPC call reaches a server as a connection of its own, with frames. So a gateway, a world and their bindings have
//   no further inputs, and scripts record calls like any other bytes.
// - The messages are declared in Rust, so no build needs `protoc`. Those of Auth, Cluster,
//   Maintenance, Lock and Election are converted to the gateway's JSON, which the proxy forwards.

pub(crate) mod empty_end;
pub(crate) mod encoding;
pub(crate) mod frame;
pub(crate) mod gzip;
pub(crate) mod messages;
pub(crate) mod methods;
pub(crate) mod transcoding;
