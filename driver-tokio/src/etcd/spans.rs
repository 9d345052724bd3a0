//! The OpenTelemetry spans of the client's operations.

use std::sync::Arc;

use quorate::cluster::Address;
use quorate::revision::cluster::{Endpoint, Error, OperationId};

use super::driver::Driver;
use crate::telemetry::{Measurement, Observer, Server};

/// An operation in progress. Dropping it ends its span.
pub(super) struct Span<'a> {
    driver: &'a Arc<Driver>,
    id: OperationId,
    measurement: Measurement<'a>,
}

impl<'a> Span<'a> {
    /// Starts the span of an operation that was just started, as a child of the current context.
    pub(super) fn start(driver: &'a Arc<Driver>, observer: &'a Observer, id: OperationId, name: &str) -> Self {
        Self {
            driver,
            id,
            measurement: observer.measure(Some(name.into()), None, None),
        }
    }

    pub(super) fn record(&mut self, error: Option<&Error>) {
        self.measurement.set_error_type(error.map(Error::code));
    }
}

impl Drop for Span<'_> {
    fn drop(&mut self) {
        let member = self.driver.input(|client, _| client.end_span(self.id));
        self.measurement.peer = member.map(|member| address_of(&self.driver.endpoint(member)));
    }
}

/// Returns the server that a client's statistics are counted for.
pub(super) fn server_of(driver: &Arc<Driver>) -> Server {
    Server::Etcd(address_of(&driver.endpoint(0)))
}

fn address_of(endpoint: &Endpoint) -> Address {
    Address::new(&endpoint.host, endpoint.port)
}
