//! The [`Pinned`] text of the standard library's types.

use alloc::boxed::Box;
use alloc::collections::VecDeque;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::ops::RangeInclusive;

use super::{Pinned, Text};
use crate::collections::{SortedMap, SortedSet};

macro_rules! unsigned {
    ($($type:ty),+) => {$(
        impl Pinned for $type {
            fn write(&self, text: &mut Text) {
                text.decimal(*self as u64);
            }
        }
    )+};
}
unsigned!(u8, u16, u32, u64, usize);

impl Pinned for i64 {
    fn write(&self, text: &mut Text) {
        if *self < 0 {
            text.token("-");
        }
        text.decimal(self.unsigned_abs());
    }
}

macro_rules! signed {
    ($($type:ty),+) => {$(
        impl Pinned for $type {
            fn write(&self, text: &mut Text) {
                i64::from(*self).write(text);
            }
        }
    )+};
}
signed!(i8, i32);

/// The shortest digits that round-trip: positional from 1e-4 to below 1e16, scientific otherwise.
impl Pinned for f64 {
    fn write(&self, text: &mut Text) {
        if self.is_nan() {
            return text.token("NaN");
        }
        if self.is_sign_negative() {
            text.token("-");
        }
        if self.is_infinite() {
            return text.token("inf");
        }
        if *self == 0.0 {
            text.token("0.");
            return text.token("0");
        }
        let scientific = alloc::format!("{:e}", self.abs());
        let (mantissa, exponent) = scientific.split_once('e').unwrap_or_default();
        let digits: String = mantissa.chars().filter(char::is_ascii_digit).collect();
        let zeros = |count: usize| "000000000000000".get(..count).unwrap_or_default();
        let split = |at: usize| digits.split_at_checked(at).unwrap_or((&digits, ""));
        let tokens: &[&str] = match exponent.parse::<isize>().unwrap_or_default() {
            power @ -4..0 => &["0.", zeros(power.unsigned_abs() - 1), &digits],
            power @ 0..16 => match split(power as usize + 1) {
                (whole, "") => &[whole, zeros(power as usize + 1 - whole.len()), ".", "0"],
                (whole, fraction) => &[whole, ".", fraction],
            },
            power => {
                let (first, rest) = split(1);
                let point = if rest.is_empty() { "" } else { "." };
                let marker = if power < 0 { "e-" } else { "e" };
                &[first, point, rest, marker, exponent.trim_start_matches('-')]
            }
        };
        for token in tokens.iter().filter(|token| !token.is_empty()) {
            text.token(token);
        }
    }
}

impl Pinned for bool {
    fn write(&self, text: &mut Text) {
        text.token(if *self { "true" } else { "false" });
    }
}

impl Pinned for str {
    fn write(&self, text: &mut Text) {
        text.string(self);
    }
}

impl Pinned for String {
    fn write(&self, text: &mut Text) {
        text.string(self);
    }
}

impl<T: Pinned> Pinned for Option<T> {
    fn write(&self, text: &mut Text) {
        match self {
            None => text.token("None"),
            Some(value) => text.tuple("Some", &[value]),
        }
    }
}

impl<T: Pinned, E: Pinned> Pinned for Result<T, E> {
    fn write(&self, text: &mut Text) {
        match self {
            Ok(value) => text.tuple("Ok", &[value]),
            Err(error) => text.tuple("Err", &[error]),
        }
    }
}

macro_rules! tuples {
    ($(($($type:ident $index:tt),+))+) => {$(
        impl<$($type: Pinned),+> Pinned for ($($type,)+) {
            fn write(&self, text: &mut Text) {
                text.tuple("", &[$(&self.$index),+]);
            }
        }
    )+};
}
tuples!((A 0, B 1) (A 0, B 1, C 2) (A 0, B 1, C 2, D 3));

macro_rules! pointers {
    ($($type:ty),+) => {$(
        impl<T: Pinned + ?Sized> Pinned for $type {
            fn write(&self, text: &mut Text) {
                (**self).write(text);
            }

            fn is_omitted(&self) -> bool {
                (**self).is_omitted()
            }
        }
    )+};
}
pointers!(&T, Box<T>, Arc<T>);

macro_rules! lists {
    ($($type:ty: $open:literal $close:literal),+) => {$(
        impl<T: Pinned> Pinned for $type {
            fn write(&self, text: &mut Text) {
                text.list($open, &mut self.iter().map(|value| value as &dyn Pinned), $close);
            }
        }
    )+};
}
lists!([T]: "[" "]", VecDeque<T>: "[" "]", SortedSet<T>: "{" "}");

impl<T: Pinned> Pinned for Vec<T> {
    fn write(&self, text: &mut Text) {
        self.as_slice().write(text);
    }
}

impl<T: Pinned, const N: usize> Pinned for [T; N] {
    fn write(&self, text: &mut Text) {
        self.as_slice().write(text);
    }
}

impl<K: Pinned, V: Pinned> Pinned for SortedMap<K, V> {
    fn write(&self, text: &mut Text) {
        text.map(
            &mut self
                .iter()
                .map(|(key, value)| (key as &dyn Pinned, value as &dyn Pinned)),
        );
    }
}

impl<T: Pinned> Pinned for RangeInclusive<T> {
    fn write(&self, text: &mut Text) {
        self.start().write(text);
        text.token("..=");
        self.end().write(text);
    }
}
