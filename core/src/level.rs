//! The log levels of the clients' events.

/// The log level of an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Level {
    /// Routine work, such as opening a connection or following a redirect.
    Debug,
    /// A change in the deployment, or a recovery.
    Info,
    /// A failure.
    Warning,
}

impl Level {
    /// Returns the stable name, which is the same in every binding.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Debug => "debug",
            Self::Info => "info",
            Self::Warning => "warning",
        }
    }
}
