//! The multipliers that both x86 kernels use. `P` is the polynomial, `x^16 + x^12 + x^5 + 1`.

const P: u32 = 0x1_1021;

/// Returns `x^n` modulo `P`. Multiplying a word by it shifts the word by `n` bits, modulo `P`.
pub(super) const fn power(n: u32) -> i64 {
    let mut power = 1;
    let mut i = 0;
    while i < n {
        power <<= 1;
        if power & 0x1_0000 != 0 {
            power ^= P;
        }
        i += 1;
    }
    power as i64
}

/// Returns the multiplier that gives a word's contribution to the quotient, when `n` message bits follow the word.
///
/// Such a word `w` adds `floor(w * x^(n + 16) / P)` to the quotient, whose low 16 bits determine the checksum
/// ([`remainder`](super::super::portable::remainder)). That equals `floor(w * m / x^64)` with
/// `m = floor(x^(n + 80) / P)`. The equality is exact, because no term that the inner floor drops can reach bit 0. Bits
/// 64 to 79 of `w * m` depend only on the low 80 bits of `m`, which are returned.
const fn quotient(n: u32) -> u128 {
    let (mut rest, mut m) = (1u32, 0u128);
    let mut i = 0;
    while i < n + 80 {
        rest <<= 1;
        m <<= 1;
        if rest & 0x1_0000 != 0 {
            rest ^= P;
            m |= 1;
        }
        i += 1;
    }
    m & ((1 << 80) - 1)
}

/// Returns [`quotient`] for 64-bit words, in two parts: the low 64 bits, whose product is used from bit 64 up, and the
/// high 16 bits, whose product is used from bit 0 up.
pub(super) const fn quotient_64(n: u32) -> (i64, i64) {
    let m = quotient(n);
    (m as i64, (m >> 64) as i64)
}

/// Returns [`quotient`] for 48-bit words. They only need bits 17 to 79 of `m`, so one product is enough. It is used
/// from bit 47 ([`SHIFT_48`]) up.
pub(super) const fn quotient_48(n: u32) -> i64 {
    (quotient(n) >> 17) as i64
}

/// The bit at which a word's contribution starts in its product with [`quotient_48`].
pub(super) const SHIFT_48: u32 = 64 - 17;
