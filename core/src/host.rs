//! Compares hosts: IP addresses in any spelling, and names in any letter case.

use alloc::string::{String, ToString};
use core::net::IpAddr;

/// Returns whether a host is an IP address, and not a name.
pub(crate) fn is_ip(host: &str) -> bool {
    host.parse::<IpAddr>().is_ok()
}

/// Returns an IP address as servers print it (RFC 5952), or `None` for a name.
pub(crate) fn canonical_ip(host: &str) -> Option<String> {
    host.parse::<IpAddr>().ok().map(|ip| ip.to_string())
}

/// Returns whether two hosts are the same without a name lookup. An IPv4 address equals its IPv4-mapped IPv6 form.
pub(crate) fn same_host(one: &str, other: &str) -> bool {
    if one.eq_ignore_ascii_case(other) {
        return true;
    }
    // An IPv4 address has only one spelling.
    let parse = |host: &str| host.parse::<IpAddr>().ok().map(|ip| ip.to_canonical());
    (one.contains(':') || other.contains(':')) && parse(one).is_some_and(|ip| Some(ip) == parse(other))
}

/// Returns one canonical form for all hosts that [`same_host`] considers equal, for sorting or grouping.
#[cfg(feature = "cluster")]
pub(crate) fn normalized(host: &str) -> String {
    match host.parse::<IpAddr>() {
        Ok(ip) => ip.to_canonical().to_string(),
        Err(_) => host.to_ascii_lowercase(),
    }
}
