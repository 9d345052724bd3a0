//! The members' URLs, and the rules that they must meet together.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;
use core::net::IpAddr;

use fluent_uri::Uri;

use super::config::Config;
use super::error::Error;
use crate::etcd::api::defaults::DEFAULT_PORT;

/// Where a driver connects to reach a member. `Display` gives the URL, with its port.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Endpoint {
    /// The host name or IP address, without brackets.
    pub host: String,
    /// The port. Default 2379.
    pub port: u16,
    /// The path that precedes that of each request, without a final slash.
    pub prefix: String,
    /// The host name or IP address that the member's certificate must have. It is `None` without TLS.
    pub tls_name: Option<String>,
}

impl Config {
    /// Parses the endpoints as URLs. `has_tls_settings` is whether the user has given the driver any, such as an
    /// authority or a client certificate.
    ///
    /// # Errors
    /// [`Error::InvalidEndpoint`] if one is no `http` or `https` URL, or if it is `http` although another endpoint or a
    /// setting asks for TLS. A login would otherwise leave in clear.
    pub fn parse_endpoints(&self, has_tls_settings: bool) -> Result<Vec<Endpoint>, Error> {
        self.check()?;
        let parse = |url: &String| {
            let endpoint = Endpoint::parse(url, self.tls_name.as_deref())?;
            match endpoint.tls_name {
                None if has_tls_settings || self.tls_name.is_some() => {
                    Err(invalid(url, "must begin with https://, because there are TLS settings"))
                }
                _ => Ok(endpoint),
            }
        };
        self.endpoints.iter().map(parse).collect()
    }

    /// Checks the rules that hold also for addresses that only the driver understands.
    pub(super) fn check_endpoints(&self) -> Result<(), Error> {
        if let Some(url) = self.endpoints.iter().find(|url| url.contains('@')) {
            return Err(invalid(
                url,
                "must not contain a login; pass the user and the password instead",
            ));
        }
        let has_scheme = |url: &str, scheme: &str| {
            url.split_once("://")
                .is_some_and(|(given, _)| given.eq_ignore_ascii_case(scheme))
        };
        match self.endpoints.iter().find(|url| has_scheme(url, "http")) {
            Some(url) if self.endpoints.iter().any(|url| has_scheme(url, "https")) => {
                Err(invalid(url, "must begin with https://, because another endpoint does"))
            }
            _ => Ok(()),
        }
    }
}

impl Endpoint {
    /// Returns the value of the header `Host`.
    pub fn authority(&self) -> String {
        match (self.tls_name.is_some(), self.port) {
            (false, 80) | (true, 443) => self.bracketed_host(),
            _ => format!("{}:{}", self.bracketed_host(), self.port),
        }
    }

    /// Returns the name to send in the TLS handshake. There is none for an IP address (RFC 6066, section 3).
    pub fn server_name(&self) -> Option<&str> {
        self.tls_name.as_deref().filter(|name| name.parse::<IpAddr>().is_err())
    }

    fn parse(url: &str, tls_name: Option<&str>) -> Result<Self, Error> {
        if url.contains(',') {
            return Err(invalid(url, "must be one URL; pass each member's on its own"));
        }
        let not_http = || invalid(url, "must be an ASCII URL that begins with http:// or https://");
        let uri = Uri::parse(url).map_err(|_| not_http())?;
        let is_tls = match &*uri.scheme().as_str().to_ascii_lowercase() {
            "http" => false,
            "https" => true,
            _ => return Err(not_http()),
        };
        let authority = uri
            .authority()
            .filter(|it| !it.host().is_empty())
            .ok_or_else(not_http)?;
        if uri.has_query() || uri.has_fragment() {
            return Err(invalid(url, "must not have a query or a fragment"));
        }
        let port = match authority.port_to_u16() {
            Ok(Some(0)) | Err(_) => return Err(invalid(url, "must have a port from 1 to 65535")),
            Ok(port) => port.unwrap_or(DEFAULT_PORT),
        };
        let host = without_brackets(authority.host());
        Ok(Self {
            host: host.to_ascii_lowercase(),
            port,
            prefix: uri.path().as_str().trim_end_matches('/').into(),
            tls_name: is_tls.then(|| tls_name.map_or(host, without_brackets).to_ascii_lowercase()),
        })
    }

    fn bracketed_host(&self) -> String {
        match self.host.contains(':') {
            true => format!("[{}]", self.host),
            false => self.host.clone(),
        }
    }
}

impl fmt::Display for Endpoint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let scheme = if self.tls_name.is_some() { "https" } else { "http" };
        write!(f, "{scheme}://{}:{}{}", self.bracketed_host(), self.port, self.prefix)
    }
}

fn without_brackets(host: &str) -> &str {
    host.trim_matches(['[', ']'])
}

/// The message quotes the URL only if that has no place for a password.
fn invalid(url: &str, rule: &str) -> Error {
    Error::InvalidEndpoint(match url.contains(['@', '?', '#']) {
        true => format!("an endpoint {rule}"),
        false => format!("the endpoint {url:?} {rule}"),
    })
}
