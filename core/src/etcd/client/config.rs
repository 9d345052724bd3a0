//! The settings of a cluster client.

use alloc::string::String;
use alloc::vec::Vec;

use super::error::Error;
use crate::secrets::debug_only;

/// Settings of a [`ClusterClient`](super::ClusterClient).
#[derive(Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Config {
    /// The members' addresses, in order of preference. The client refers to them by index, and quotes them in errors.
    /// They must not contain a login, or mix `http` with `https`.
    pub endpoints: Vec<String>,
    /// The user to log in as. Default none.
    pub user: Option<String>,
    /// The user's password. Default none, which is the empty password.
    pub password: Option<String>,
    /// The host name or IP address that the members' certificates must have. Default the host of each endpoint.
    pub tls_name: Option<String>,
    /// The time in milliseconds that a call may take, including all its retries. Default 10,000.
    pub timeout_ms: u64,
    /// The interval in milliseconds at which the member is checked while a watch is open and no other response shows
    /// that it has a quorum. Default 3,000.
    pub health_interval_ms: u64,
    /// The maximum number of requests in flight to one member. Further ones wait. More than 64 are sent only while
    /// responses are prompt, and at most 128 without gRPC. Keep-alives, logins, health checks and watches are not
    /// counted. Default 1,024.
    pub max_in_flight: u32,
    /// The seed for the jitter of backoffs. Give each client its own. Default 0.
    pub seed: u64,
}

// The endpoints are not checked yet, so one may still have a login.
debug_only!(Config {
    user,
    tls_name,
    timeout_ms,
    health_interval_ms,
    max_in_flight,
    seed
});

impl Config {
    /// Returns the default settings for a cluster with these members.
    pub fn new(endpoints: impl IntoIterator<Item = impl Into<String>>) -> Self {
        Self {
            endpoints: endpoints.into_iter().map(Into::into).collect(),
            user: None,
            password: None,
            tls_name: None,
            timeout_ms: 10_000,
            health_interval_ms: 3_000,
            max_in_flight: 1_024,
            seed: 0,
        }
    }

    pub(super) fn check(&self) -> Result<(), Error> {
        let has_user = self.user.as_ref().is_some_and(|user| !user.is_empty());
        let has_password = self.password.as_ref().is_some_and(|password| !password.is_empty());
        let rules = [
            (self.endpoints.is_empty(), "at least one endpoint is required"),
            (has_password && !has_user, "a password requires a user"),
            (self.tls_name.as_deref() == Some(""), "the TLS name must not be empty"),
            (self.timeout_ms == 0, "the timeout must be at least 1 ms"),
            (
                self.health_interval_ms == 0,
                "the health interval must be at least 1 ms",
            ),
            (self.max_in_flight == 0, "at least 1 request must be allowed in flight"),
        ];
        match rules.into_iter().find(|(is_broken, _)| *is_broken) {
            Some((_, rule)) => Err(Error::InvalidArgument(rule)),
            None => self.check_endpoints(),
        }
    }
}
