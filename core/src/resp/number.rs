//! Numbers on the wire: lengths, integers, doubles and big numbers, read and written exactly.

use alloc::vec::Vec;

/// A length or count in a header.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Length {
    /// Decimal digits. An overflow saturates to `u64::MAX`, which exceeds every limit.
    Known(u64),
    /// `-1`: the null of RESP2.
    Null,
    /// `?`: a stream.
    Streamed,
}

/// Parses the whole line of a length. Returns `None` if it is malformed.
pub(super) fn length(text: &[u8]) -> Option<Length> {
    match text {
        b"-1" => Some(Length::Null),
        b"?" => Some(Length::Streamed),
        _ => digits(text).map(Length::Known),
    }
}

fn digits(text: &[u8]) -> Option<u64> {
    if text.is_empty() {
        return None;
    }
    let mut value = 0u64;
    for &byte in text {
        let digit = byte.wrapping_sub(b'0');
        if digit > 9 {
            return None;
        }
        value = value.saturating_mul(10).saturating_add(u64::from(digit));
    }
    Some(value)
}

/// Parses a length of up to nine digits and its CR LF at the start of `tail`. Returns the value and the bytes consumed.
/// `None` means that the slow path must decide, not that the input is invalid.
#[inline(always)]
pub(super) fn short_length(tail: &[u8]) -> Option<(u32, usize)> {
    let digit = |byte: u8| u32::from(byte - b'0');
    match *tail {
        [ones @ b'0'..=b'9', b'\r', b'\n', ..] => Some((digit(ones), 3)),
        [tens @ b'0'..=b'9', ones @ b'0'..=b'9', b'\r', b'\n', ..] => Some((digit(tens) * 10 + digit(ones), 4)),
        _ => longer_length(tail),
    }
}

fn longer_length(tail: &[u8]) -> Option<(u32, usize)> {
    let mut value = 0u32;
    for (i, &byte) in tail.iter().take(10).enumerate() {
        let digit = byte.wrapping_sub(b'0');
        if digit > 9 {
            let terminated = i > 0 && byte == b'\r' && tail.get(i + 1) == Some(&b'\n');
            return terminated.then_some((value, i + 2));
        }
        if i == 9 {
            break;
        }
        value = value * 10 + u32::from(digit);
    }
    None
}

/// Parses an integer of up to 18 digits and its CR LF at the start of `tail`. Returns the value and the bytes consumed.
/// `None` means that the slow path must decide.
///
/// It always reads 16 bytes at once: a branch on the number of digits would usually be mispredicted, which costs more
/// than the extra digits.
#[inline]
pub(super) fn short_integer(tail: &[u8]) -> Option<(i64, usize)> {
    let window: &[u8; 22] = tail.first_chunk()?;
    let negative = window[0] == b'-';
    let sign = usize::from(negative);
    let first = window[sign..].first_chunk();
    let (mut value, mut count) = leading_digits(u128::from_le_bytes(*first?));
    if count == 16 {
        for &byte in &window[sign + 16..] {
            let digit = byte.wrapping_sub(b'0');
            if digit > 9 {
                break;
            }
            value = value.wrapping_mul(10).wrapping_add(u64::from(digit));
            count += 1;
        }
    }
    let end = sign + count;
    if count == 0 || count > 18 || !matches!(window.get(end..), Some([b'\r', b'\n', ..])) {
        return None;
    }
    let value = value as i64; // at most 18 digits
    Some((if negative { -value } else { value }, end + 2))
}

/// Returns the value and the number of the leading decimal digits in 16 bytes.
#[inline(always)]
fn leading_digits(word: u128) -> (u64, usize) {
    const POWERS: [u64; 9] = [1, 10, 100, 1_000, 10_000, 100_000, 1_000_000, 10_000_000, 100_000_000];
    // In halves, because a shift of 128 bits is a call in WebAssembly.
    let (high, count) = leading_of_eight(word as u64);
    let (low, more) = leading_of_eight(core::hint::select_unpredictable(count == 8, (word >> 64) as u64, 0));
    (high * POWERS[more] + low, count + more)
}

#[inline(always)]
fn leading_of_eight(word: u64) -> (u64, usize) {
    const EACH: u64 = u64::MAX / 0xff;
    let digits = word ^ (0x30 * EACH);
    // Set the high bit of each non-digit byte. For bytes below 0x80, the sum carries into that bit from 10 upwards, and
    // never into the next byte. Bytes from 0x80 on have it already.
    let others = (((digits & (0x7f * EACH)) + (0x76 * EACH)) | digits) & (0x80 * EACH);
    let count = (others.trailing_zeros() / 8) as usize;
    // Right-align, so that missing digits count as leading zeros.
    (eight_digits(digits << (32 - 4 * count) << (32 - 4 * count)), count)
}

/// Combines eight digits, one per byte with the first in the lowest byte: into pairs, then fours, then one number.
#[inline(always)]
fn eight_digits(digits: u64) -> u64 {
    let pairs = digits.wrapping_mul(10 << 8 | 1) >> 8 & 0x00ff_00ff_00ff_00ff;
    let quads = pairs.wrapping_mul(100 << 16 | 1) >> 16 & 0x0000_ffff_0000_ffff;
    quads.wrapping_mul(10_000 << 32 | 1) >> 32
}

/// Parses an integer: an optional sign and digits, within 64 bits.
pub(super) fn integer(text: &[u8]) -> Option<i64> {
    let (negative, number) = split_sign(text);
    if number.is_empty() {
        return None;
    }
    let mut value = 0i64;
    for &byte in number {
        let digit = byte.wrapping_sub(b'0');
        if digit > 9 {
            return None;
        }
        // Accumulate negatively, because the negative range is larger by one.
        value = value.checked_mul(10)?.checked_sub(i64::from(digit))?;
    }
    if negative { Some(value) } else { value.checked_neg() }
}

/// Returns whether `text` is a big number: an optional sign and one or more digits.
pub(super) fn is_big_number(text: &[u8]) -> bool {
    let (_, number) = split_sign(text);
    !number.is_empty() && number.iter().all(u8::is_ascii_digit)
}

/// Returns whether a big number is negative, and its digits without leading zeros. `text` must be a valid big number.
pub(super) fn plain_big_number(text: &[u8]) -> (bool, &[u8]) {
    let (negative, number) = split_sign(text);
    let zeros = number.iter().take_while(|&&byte| byte == b'0').count();
    let number = &number[zeros.min(number.len().saturating_sub(1))..];
    (negative && number != b"0", number)
}

fn split_sign(text: &[u8]) -> (bool, &[u8]) {
    match text {
        [b'-', rest @ ..] => (true, rest),
        [b'+', rest @ ..] => (false, rest),
        _ => (false, text),
    }
}

/// Parses a double: `inf`, `nan`, or an optional sign, digits, an optional fraction and an optional exponent, rounded
/// to nearest as in IEEE 754. Servers before 7.2 can send `-nan`.
pub(super) fn double(text: &[u8]) -> Option<f64> {
    let (negative, number) = split_sign(text);
    let value = match number {
        b"inf" => f64::INFINITY,
        b"nan" if text[0] != b'+' => f64::NAN,
        _ if is_decimal(number) => core::str::from_utf8(number).ok()?.parse().ok()?,
        _ => return None,
    };
    Some(if negative { -value } else { value })
}

fn is_decimal(number: &[u8]) -> bool {
    fn digits(text: &[u8]) -> Option<&[u8]> {
        let count = text.iter().take_while(|byte| byte.is_ascii_digit()).count();
        (count > 0).then(|| &text[count..])
    }
    fn check(number: &[u8]) -> Option<bool> {
        let mut rest = digits(number)?;
        if let [b'.', fraction @ ..] = rest {
            rest = digits(fraction)?;
        }
        if let [b'e' | b'E', exponent @ ..] = rest {
            rest = digits(split_sign(exponent).1)?;
        }
        Some(rest.is_empty())
    }
    check(number) == Some(true)
}

/// Writes an unsigned number in decimal.
pub(crate) fn push_u64(out: &mut Vec<u8>, value: u64) {
    if value < 10 {
        out.push(b'0' + value as u8);
        return;
    }
    let mut text = [0; 20];
    let mut at = text.len();
    let mut rest = value;
    while rest >= 100 {
        let pair = (rest % 100) as usize;
        rest /= 100;
        at -= 2;
        text[at..at + 2].copy_from_slice(&PAIRS[2 * pair..2 * pair + 2]);
    }
    if rest >= 10 {
        at -= 2;
        text[at..at + 2].copy_from_slice(&PAIRS[2 * rest as usize..2 * rest as usize + 2]);
    } else {
        at -= 1;
        text[at] = b'0' + rest as u8;
    }
    out.extend_from_slice(&text[at..]);
}

const PAIRS: [u8; 200] = {
    let mut pairs = [0; 200];
    let mut i = 0;
    while i < 100 {
        pairs[2 * i] = b'0' + (i / 10) as u8;
        pairs[2 * i + 1] = b'0' + (i % 10) as u8;
        i += 1;
    }
    pairs
};

/// Writes a signed number in decimal.
pub(super) fn push_i64(out: &mut Vec<u8>, value: i64) {
    if value < 0 {
        out.push(b'-');
    }
    push_u64(out, value.unsigned_abs());
}

/// Writes the shortest text that reads back as the same double: plain between 1e-5 and 1e17, with an exponent beyond.
pub(super) fn push_double(out: &mut Vec<u8>, value: f64) {
    use core::fmt::Write;

    struct Bytes<'a>(&'a mut Vec<u8>);
    impl Write for Bytes<'_> {
        fn write_str(&mut self, text: &str) -> core::fmt::Result {
            self.0.extend_from_slice(text.as_bytes());
            Ok(())
        }
    }

    if value.is_nan() {
        out.extend_from_slice(b"nan");
    } else if value.is_infinite() {
        out.extend_from_slice(if value > 0.0 { b"inf" } else { b"-inf" });
    } else {
        let size = value.abs();
        // Writing to a vector cannot fail.
        let _ = if size == 0.0 || (1e-5..1e17).contains(&size) {
            write!(Bytes(out), "{value}")
        } else {
            write!(Bytes(out), "{value:e}")
        };
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::string::ToString;
    use proptest::prelude::*;

    fn written(write: impl Fn(&mut Vec<u8>)) -> Vec<u8> {
        let mut out = Vec::new();
        write(&mut out);
        out
    }

    proptest! {
        #[test]
        fn the_fast_path_agrees_with_the_slow_path(text in "-?[0-9]{0,20}(\r\n|[ -~])[0-9]{0,2}", pad in 0usize..30) {
            let mut tail = text.clone().into_bytes();
            tail.resize(tail.len() + pad, b'7');
            let line = tail.iter().position(|&byte| byte == b'\r');
            if let Some((value, used)) = short_integer(&tail) {
                let line = line.unwrap();
                prop_assert_eq!(Some(value), integer(&tail[..line]));
                prop_assert_eq!(used, line + 2);
            }
            if let Some((value, used)) = short_length(&tail) {
                let line = line.unwrap();
                prop_assert_eq!(Some(Length::Known(u64::from(value))), length(&tail[..line]));
                prop_assert_eq!(used, line + 2);
            }
        }

        #[test]
        fn leading_digits_stops_at_the_first_non_digit(text in "[0-9]{0,16}", rest in prop::array::uniform16(any::<u8>())) {
            let mut bytes = rest;
            bytes[..text.len()].copy_from_slice(text.as_bytes());
            let count = bytes.iter().take_while(|byte| byte.is_ascii_digit()).count();
            let value = bytes[..count].iter().fold(0, |value, byte| value * 10 + u64::from(byte - b'0'));
            prop_assert_eq!(leading_digits(u128::from_le_bytes(bytes)), (value, count));
        }

        #[test]
        fn numbers_are_written_as_the_standard_library_writes_them(value in any::<i64>(), shift in 0u32..64) {
            let value = value >> shift;
            prop_assert_eq!(written(|out| push_i64(out, value)), value.to_string().into_bytes());
            prop_assert_eq!(integer(value.to_string().as_bytes()), Some(value));
        }

        #[test]
        fn doubles_round_trip(bits in any::<u64>()) {
            let value = f64::from_bits(bits);
            let back = double(&written(|out| push_double(out, value))).unwrap();
            prop_assert!(back.to_bits() == value.to_bits() || (back.is_nan() && value.is_nan()));
        }
    }

    #[test]
    fn the_fast_path_handles_the_common_case() {
        let tail = b"123456789012345678\r\n+OK\r\n    ";
        assert_eq!(short_integer(tail), Some((123_456_789_012_345_678, 20)));
        assert_eq!(short_integer(b"-7\r\n..........................."), Some((-7, 4)));
        assert_eq!(short_integer(b"\r\n............................"), None);
        assert_eq!(short_length(b"42\r\n"), Some((42, 4)));
        assert_eq!(short_length(b"1234567890\r\n"), None);
        assert_eq!(short_length(b"42\r"), None);
    }
}
