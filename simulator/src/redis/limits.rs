//! The error replies for limits that only a simulated server has. They reach a guest as text, also through a script, so
//! the words that mark them stand only here.

/// Builds the reply from its subject with the verb, and the limit. Without arguments, it gives the words between them.
macro_rules! limit_error {
    () => {
        " a simulated server's limit of "
    };
    ($subject:literal, $limit:literal) => {
        concat!("ERR ", $subject, $crate::redis::limits::limit_error!(), $limit)
    };
}
pub(crate) use limit_error;

pub(crate) fn is_limit_error(reply: &str) -> bool {
    reply.contains(limit_error!())
}
