//! The setting that chooses the address in a server's `MOVING` notices.

/// The kind of address that a server names in a `MOVING` notice.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum EndpointType {
    /// A private IP address.
    InternalIp,
    /// A private host name.
    InternalFqdn,
    /// A public IP address.
    ExternalIp,
    /// A public host name.
    ExternalFqdn,
    /// No address: the client resolves the configured name again, halfway through the notice period.
    None,
}

impl EndpointType {
    pub(super) const ALL: [Self; 5] = [
        Self::InternalIp,
        Self::InternalFqdn,
        Self::ExternalIp,
        Self::ExternalFqdn,
        Self::None,
    ];

    /// Returns the name that the server and URLs use.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::InternalIp => "internal-ip",
            Self::InternalFqdn => "internal-fqdn",
            Self::ExternalIp => "external-ip",
            Self::ExternalFqdn => "external-fqdn",
            Self::None => "none",
        }
    }
}
