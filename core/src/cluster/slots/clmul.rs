//! CRC-16/XMODEM by carry-less multiplication, for x86-64. This is the crate's only unsafe code.
//!
//! It stands before the crate `crc16`, whose table takes a step for each byte, because it takes one for 16:
//! `cargo xtask bench slots` compares the two, and `tests/core/slots.rs` holds them equal.
//!
//! The polynomial `P` is `x^16 + x^12 + x^5 + 1`. The initial value and the final xor are zero, so the checksum is
//! linear, and leading zero bytes do not change it. The kernel pads the front of a key to whole words, and processes
//! the words separately.

use core::arch::x86_64::{
    __m128i, _mm_bsrli_si128, _mm_clmulepi64_si128, _mm_cmpeq_epi8, _mm_cvtsi64_si128, _mm_cvtsi128_si64,
    _mm_loadu_si128, _mm_movemask_epi8, _mm_or_si128, _mm_set_epi64x, _mm_set1_epi8, _mm_setzero_si128,
    _mm_shuffle_epi8, _mm_xor_si128,
};

use super::hash_tag;

cpufeatures::new!(features, "pclmulqdq", "ssse3", "sse4.1");

/// Returns the CRC-16 of the hashed part of `key`, or `None` if the CPU lacks the instructions.
#[inline]
pub(super) fn checksum(key: &[u8]) -> Option<u16> {
    // SAFETY: the closure runs only if the CPU has the features that the function enables.
    features::get().then(|| unsafe { key_checksum(key) })
}

#[target_feature(enable = "pclmulqdq,ssse3,sse4.1")]
fn key_checksum(key: &[u8]) -> u16 {
    // A hash tag is usually at the start. In that case, skip the checksum of the whole key.
    if key.first() != Some(&b'{')
        && let (crc, false) = sum::<true>(key)
    {
        return crc;
    }
    sum::<false>(hash_tag(key)).0
}

/// Returns the CRC-16 of `bytes` and, if `SCAN` is set, whether they contain a `{`.
#[inline]
#[target_feature(enable = "pclmulqdq,ssse3,sse4.1")]
fn sum<const SCAN: bool>(bytes: &[u8]) -> (u16, bool) {
    let mut scan = Scan::<SCAN>(_mm_setzero_si128());
    let sum = if bytes.len() <= 8 {
        let sum = _mm_cvtsi64_si128(short(bytes) as i64);
        scan.check(sum);
        return (finish_short(sum), scan.found());
    } else if let (true, Some(first), Some(last)) = (bytes.len() <= 16, bytes.first_chunk(), bytes.last_chunk()) {
        // The loads overlap. The shared bytes are shifted out of the first.
        let first = u64::from_be_bytes(*first) >> (8 * (16 - bytes.len()));
        let sum = _mm_set_epi64x(first as i64, u64::from_be_bytes(*last) as i64);
        scan.check(sum);
        sum
    } else {
        long(bytes, &mut scan)
    };
    (finish(sum), scan.found())
}

/// Folds more than 16 bytes into a 16-byte sum.
#[inline]
#[target_feature(enable = "pclmulqdq,ssse3,sse4.1")]
fn long<const SCAN: bool>(bytes: &[u8], scan: &mut Scan<SCAN>) -> __m128i {
    // Take the first 1 to 16 bytes, so that whole blocks follow. Load a whole block and shift the excess out.
    let head = (bytes.len() - 1) % 16 + 1;
    let (front, mut rest) = bytes.split_at(head);
    let mut sum = match bytes.first_chunk() {
        Some(block) => shift_out(load(block), 16 - head),
        None => _mm_cvtsi64_si128(short(front) as i64),
    };
    scan.check(sum);
    while let Some((block, after)) = rest.split_first_chunk::<16>() {
        let block = load(block);
        scan.check(block);
        sum = _mm_xor_si128(fold(sum), block);
        rest = after;
    }
    sum
}

/// Loads 16 bytes as one big-endian number.
#[inline]
#[target_feature(enable = "pclmulqdq,ssse3,sse4.1")]
fn load(block: &[u8; 16]) -> __m128i {
    // SAFETY: `block` is 16 readable bytes, and the load needs no alignment.
    let bytes = unsafe { _mm_loadu_si128(block.as_ptr().cast()) };
    _mm_shuffle_epi8(bytes, _mm_set_epi64x(0x0001_0203_0405_0607, 0x0809_0A0B_0C0D_0E0F))
}

/// Shifts `number` right by `count` bytes, at most 15.
#[inline]
#[target_feature(enable = "pclmulqdq,ssse3,sse4.1")]
fn shift_out(number: __m128i, count: usize) -> __m128i {
    /// Any 16 consecutive entries form a shuffle mask that shifts right. 0x80 produces a zero byte.
    const DOWN: [u8; 32] = {
        let mut down = [0x80; 32];
        let mut i = 0;
        while i < 16 {
            down[i] = i as u8;
            i += 1;
        }
        down
    };
    let (_, from) = DOWN.split_at(count);
    match from.first_chunk::<16>() {
        // SAFETY: the chunk is 16 readable bytes, and the load needs no alignment.
        Some(down) => _mm_shuffle_epi8(number, unsafe { _mm_loadu_si128(down.as_ptr().cast()) }),
        None => _mm_setzero_si128(),
    }
}

/// Returns `sum * x^128`, partially reduced.
#[inline]
#[target_feature(enable = "pclmulqdq,ssse3,sse4.1")]
fn fold(sum: __m128i) -> __m128i {
    let by = const { (power(192), power(128)) };
    let by = _mm_set_epi64x(by.0, by.1);
    _mm_xor_si128(
        _mm_clmulepi64_si128::<0x11>(sum, by),
        _mm_clmulepi64_si128::<0x00>(sum, by),
    )
}

/// The quotient multiplier for the last word. Its high part is 1, so the product with that part is the word itself.
const LAST: i64 = {
    let (low, high) = quotient_64(0);
    assert!(high == 1);
    low
};

/// Returns the checksum of the low 8 bytes of `sum`. The other bytes must be zero.
#[inline]
#[target_feature(enable = "pclmulqdq,ssse3,sse4.1")]
fn finish_short(sum: __m128i) -> u16 {
    let product = _mm_clmulepi64_si128::<0x00>(sum, _mm_cvtsi64_si128(LAST));
    remainder(_mm_cvtsi128_si64(_mm_xor_si128(_mm_bsrli_si128::<8>(product), sum)) as u64)
}

/// Returns the checksum of the 16 bytes of `sum`.
#[inline]
#[target_feature(enable = "pclmulqdq,ssse3,sse4.1")]
fn finish(sum: __m128i) -> u16 {
    const HIGH: (i64, i64) = quotient_64(64);
    let low = _mm_clmulepi64_si128::<0x00>(sum, _mm_set_epi64x(0, LAST));
    let high = _mm_clmulepi64_si128::<0x01>(sum, _mm_set_epi64x(0, HIGH.0));
    let above = _mm_xor_si128(_mm_clmulepi64_si128::<0x01>(sum, _mm_set_epi64x(0, HIGH.1)), sum);
    let quotient = _mm_xor_si128(_mm_bsrli_si128::<8>(_mm_xor_si128(low, high)), above);
    remainder(_mm_cvtsi128_si64(quotient) as u64)
}

/// Records whether any scanned byte is a `{`. Does nothing unless `SCAN` is set.
struct Scan<const SCAN: bool>(__m128i);

impl<const SCAN: bool> Scan<SCAN> {
    #[inline]
    #[target_feature(enable = "pclmulqdq,ssse3,sse4.1")]
    fn check(&mut self, bytes: __m128i) {
        if SCAN {
            self.0 = _mm_or_si128(self.0, _mm_cmpeq_epi8(bytes, _mm_set1_epi8(b'{' as i8)));
        }
    }

    #[inline]
    #[target_feature(enable = "pclmulqdq,ssse3,sse4.1")]
    fn found(&self) -> bool {
        SCAN && _mm_movemask_epi8(self.0) != 0
    }
}

/// Reads at most eight bytes as one big-endian number. The reads may overlap, which OR makes harmless.
fn short(bytes: &[u8]) -> u64 {
    let len = bytes.len();
    match (bytes.first_chunk(), bytes.last_chunk()) {
        (Some(first), Some(last)) => {
            u64::from(u32::from_be_bytes(*first)) << (8 * (len - 4)) | u64::from(u32::from_be_bytes(*last))
        }
        _ => bytes.iter().fold(0, |number, &byte| number << 8 | u64::from(byte)),
    }
}

/// Returns the remainder for the quotient `q`: the low 16 bits of `q * P`.
const fn remainder(q: u64) -> u16 {
    (q ^ q << 5 ^ q << 12) as u16
}

const P: u32 = 0x1_1021;

/// Returns `x^n` modulo `P`. Multiplying a word by it shifts the word by `n` bits, modulo `P`.
const fn power(n: u32) -> i64 {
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
/// ([`remainder`]). That equals `floor(w * m / x^64)` with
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
const fn quotient_64(n: u32) -> (i64, i64) {
    let m = quotient(n);
    (m as i64, (m >> 64) as i64)
}
