//! Conversion of text, bytes and numbers to command arguments.

use alloc::borrow::Cow;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

/// A type that can be used as a command argument: text, bytes or a number.
pub trait Argument {
    /// Returns the argument's bytes. Numbers are formatted as decimal text.
    fn argument(&self) -> Cow<'_, [u8]>;
}

macro_rules! arguments {
    ($(($($bytes:ty),+) => |$value:ident| $form:expr;)+) => {
        $($(impl Argument for $bytes {
            fn argument(&self) -> Cow<'_, [u8]> {
                let $value = self;
                $form
            }
        })+)+
    };
}

arguments! {
    (str, String) => |text| Cow::Borrowed(text.as_bytes());
    ([u8], Vec<u8>) => |bytes| Cow::Borrowed(bytes);
    (i8, i16, i32, i64, i128, isize, u8, u16, u32, u64, u128, usize, f32, f64) => |number| Cow::Owned(number.to_string().into());
}

impl<const N: usize> Argument for [u8; N] {
    fn argument(&self) -> Cow<'_, [u8]> {
        Cow::Borrowed(self)
    }
}

impl<A: Argument + ?Sized> Argument for &A {
    fn argument(&self) -> Cow<'_, [u8]> {
        (**self).argument()
    }
}

/// Builds a command from any mix of text, bytes and numbers, as an array of byte strings.
///
/// ```
/// use quorate::command;
///
/// let mut out = Vec::new();
/// quorate::resp::try_encode_command(&command!["SET", "key", 7], &mut out)?;
/// assert_eq!(out, b"*3\r\n$3\r\nSET\r\n$3\r\nkey\r\n$1\r\n7\r\n");
/// # Ok::<(), quorate::resp::EmptyCommand>(())
/// ```
#[macro_export]
macro_rules! command {
    ($($word:expr),+ $(,)?) => {
        [$($crate::resp::Argument::argument(&$word)),+]
    };
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_bytes_and_numbers_become_arguments() {
        let owned = String::from("b");
        let command = command!["a", owned, b"\xff", [1u8, 2], -5, 0.5, u64::MAX, f64::INFINITY];
        let expected: [&[u8]; 8] = [
            b"a",
            b"b",
            b"\xff",
            &[1, 2],
            b"-5",
            b"0.5",
            b"18446744073709551615",
            b"inf",
        ];
        assert_eq!(command.map(Cow::into_owned), expected.map(<[u8]>::to_vec));
    }
}
