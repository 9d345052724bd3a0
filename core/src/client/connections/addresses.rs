//! The order and pace in which a driver tries the addresses of a host name (RFC 8305, "Happy Eyeballs").

use alloc::vec::Vec;

/// The bounds of the delay between two connection attempts, in milliseconds (section 5).
const MIN_DELAY_MS: u64 = 10;
const MAX_DELAY_MS: u64 = 250;

/// A schedule of connection attempts to the addresses of a host name. Attempts run concurrently, and the first to
/// succeed is kept.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Attempts {
    /// The indexes of the addresses, in the order in which they are tried.
    pub order: Vec<usize>,
    /// The delay between attempts in milliseconds. If an attempt fails sooner, start the next one immediately.
    pub delay_ms: u64,
}

impl Attempts {
    /// Plans the connection attempts. `is_ipv6` has one entry per address, in the resolver's order. Address families
    /// alternate (RFC 8305, section 4), and every address is tried within
    /// [`connect_timeout_ms`](crate::client::Config::connect_timeout_ms).
    ///
    /// ```
    /// use quorate::client::Attempts;
    ///
    /// let attempts = Attempts::new(&[true, true, true, false], 5_000);
    /// assert_eq!((attempts.order, attempts.delay_ms), (vec![0, 3, 1, 2], 250));
    /// assert_eq!(Attempts::new(&[false, false], 200).delay_ms, 100);
    /// ```
    pub fn new(is_ipv6: &[bool], connect_timeout_ms: u64) -> Self {
        let family = |is_first: bool| (0..is_ipv6.len()).filter(move |at| (is_ipv6[*at] == is_ipv6[0]) == is_first);
        let (mut first, mut second) = (family(true), family(false));
        let pairs = (0..is_ipv6.len()).flat_map(|_| [first.next(), second.next()]);
        let share = connect_timeout_ms / is_ipv6.len().max(1) as u64;
        Self {
            order: pairs.flatten().collect(),
            delay_ms: share.clamp(MIN_DELAY_MS, MAX_DELAY_MS),
        }
    }
}
