//! Virtual time: whole microseconds since the world began.

use alloc::format;
use alloc::string::String;

/// A virtual time in microseconds since the world began, or a duration in microseconds.
pub type Time = u64;

/// A millisecond.
pub const MILLISECOND: Time = 1_000;

/// A second.
pub const SECOND: Time = 1_000_000;

/// The latest time of an event or an action, so that adding a delay cannot overflow. The clock may be set past it.
pub(crate) const END_OF_TIME: Time = 1 << 60;
/// The longest delay in an action.
pub(crate) const MAX_DELAY: Time = 1_000_000_000 * SECOND;

/// Parses a number with a unit, such as `150ms`, `1.5s` or `30us`, and rounds it to microseconds.
pub fn parse_time(text: &str) -> Option<Time> {
    let digits = text.find(|c: char| !c.is_ascii_digit() && c != '.')?;
    let (number, unit) = text.split_at(digits);
    let scale = match unit {
        "us" => 1,
        "ms" => MILLISECOND,
        "s" => SECOND,
        _ => return None,
    };
    let (whole, fraction) = number.split_once('.').unwrap_or((number, "0"));
    if fraction.contains('.') {
        return None;
    }
    // Later digits cannot change the result.
    let fraction = &fraction[..fraction.len().min(7)];
    let divisor = Time::pow(10, fraction.len() as u32);
    let rest = (fraction.parse::<Time>().ok()? * scale + divisor / 2) / divisor;
    whole.parse::<Time>().ok()?.checked_mul(scale)?.checked_add(rest)
}

/// Formats a time in the largest unit that represents it exactly.
pub fn print_time(time: Time) -> String {
    if time.is_multiple_of(SECOND) {
        format!("{}s", time / SECOND)
    } else if time.is_multiple_of(MILLISECOND) {
        format!("{}ms", time / MILLISECOND)
    } else {
        format!("{time}us")
    }
}
