//! Keeps web pages away from a port that has rights of its own, such as a proxy with a client certificate.

use alloc::string::String;
use alloc::vec::Vec;
use core::net::IpAddr;

/// The origins and host names whose HTTP requests a server answers.
///
/// Any page can send a request to a port, which then has the page's origin. A page can also point its own domain at the
/// port (DNS rebinding), and the request then names that domain. So by default there must be no origin, and the host must
/// be an IP address or `localhost`.
#[derive(Clone, Debug, Default)]
pub struct Admission {
    origins: Vec<String>,
    hosts: Vec<String>,
}

/// The reason that a request is not admitted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Refusal<'a> {
    /// It names this host.
    Host(&'a str),
    /// It comes from a web page, with this origin if the browser has sent one.
    Page(Option<&'a str>),
}

impl Admission {
    /// Admits an origin, such as `https://app.example`, or else a host name, such as `etcd-proxy`.
    pub fn allow(&mut self, name: &str) {
        match name.contains("://") {
            true => self.origins.push(name.trim_end_matches('/').into()),
            false => self.hosts.push(without_port(name).into()),
        }
    }

    /// Checks a request's headers `Host`, `Origin` and `Sec-Fetch-Site`.
    ///
    /// # Errors
    /// The [`Refusal`].
    pub fn check<'a>(
        &self,
        host: Option<&'a str>,
        origin: Option<&'a str>,
        fetch_site: Option<&str>,
    ) -> Result<(), Refusal<'a>> {
        let has = |names: &[String], name: &str| names.iter().any(|known| known.eq_ignore_ascii_case(name));
        if let Some(host) = host.map(without_port)
            && host.trim_matches(['[', ']']).parse::<IpAddr>().is_err()
            && !host.eq_ignore_ascii_case("localhost")
            && !has(&self.hosts, host)
        {
            return Err(Refusal::Host(host));
        }
        let is_foreign = match origin {
            Some(origin) => !has(&self.origins, origin),
            None => matches!(fetch_site, Some("cross-site" | "same-site")),
        };
        if is_foreign { Err(Refusal::Page(origin)) } else { Ok(()) }
    }
}

fn without_port(authority: &str) -> &str {
    match authority.rsplit_once(':') {
        Some((host, port)) if !port.ends_with(']') => host,
        _ => authority,
    }
}
