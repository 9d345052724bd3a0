//! The commands, each a list of steps.

pub(crate) mod bench;
mod clients;
pub(crate) mod conformance;
pub(crate) mod consumer;
pub(crate) mod demo;
pub(crate) mod dist;
mod failover;
mod fuzz;
pub(crate) mod r#gen;
pub(crate) mod lint;
pub(crate) mod manual;
mod notices;
pub(crate) mod packages;
mod quick;
pub(crate) mod record;
pub(crate) mod release;
mod serve;
pub(crate) mod site;
pub(crate) mod soak;
pub(crate) mod test;
mod torture;
mod version;

/// The version of all packages.
pub(crate) const VERSION: &str = env!("CARGO_PKG_VERSION");

/// Returns a folder for build products, below `CARGO_TARGET_DIR` or `target/`. Builds with different flags or targets
/// use separate folders, so that they do not invalidate each other's artifacts.
pub(crate) fn target(name: &str) -> String {
    let base = std::env::var("CARGO_TARGET_DIR").unwrap_or_else(|_| "target".into());
    if name.is_empty() {
        base
    } else {
        format!("{base}/{name}")
    }
}
