//! CPU feature detection for x86-64, and safe wrappers around its kernels.

mod clmul;
mod constants;
mod vpclmul;

use core::arch::x86_64::{__cpuid, __cpuid_count, _xgetbv};
use core::sync::atomic::{AtomicU8, Ordering};

/// A kernel that the CPU supports. Only [`best`] and [`available`] create values, after checking the CPU's features.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Level(Set);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u8)]
enum Set {
    Clmul = 2,
    Vpclmul = 3,
}

/// The values of [`BEST`] before detection, and when the CPU supports neither kernel.
const UNKNOWN: u8 = 0;
const NEITHER: u8 = 1;

static BEST: AtomicU8 = AtomicU8::new(UNKNOWN);

/// Returns the fastest kernel that the CPU supports, if any.
#[inline]
pub(super) fn best() -> Option<Level> {
    // Relaxed is enough: the value guards no other data, and repeating the detection gives the same result.
    let best = BEST.load(Ordering::Relaxed);
    if best == Set::Vpclmul as u8 {
        Some(Level(Set::Vpclmul))
    } else if best == Set::Clmul as u8 {
        Some(Level(Set::Clmul))
    } else if best == NEITHER {
        None
    } else {
        detect()
    }
}

#[cold]
fn detect() -> Option<Level> {
    let best = available().last();
    BEST.store(best.map_or(NEITHER, |level| level.0 as u8), Ordering::Relaxed);
    best
}

/// Returns the kernels that the CPU supports, slowest first.
pub(super) fn available() -> impl Iterator<Item = Level> {
    let (clmul, vpclmul) = features();
    let clmul = clmul.then_some(Level(Set::Clmul));
    let vpclmul = vpclmul.then_some(Level(Set::Vpclmul));
    clmul.into_iter().chain(vpclmul)
}

/// Returns whether the CPU has the features for [`clmul`] and for [`vpclmul`]. `is_x86_feature_detected` needs std, so
/// this reads the bits listed in Intel's manual, volume 2, CPUID.
fn features() -> (bool, bool) {
    /// PCLMULQDQ, SSSE3, SSE4.1.
    const CLMUL: u32 = 1 << 1 | 1 << 9 | 1 << 19;
    /// FMA, SSE4.2, POPCNT, OSXSAVE, AVX, F16C: the features that the compiler assumes along with AVX-512.
    const AVX: u32 = 1 << 12 | 1 << 20 | 1 << 23 | 1 << 27 | 1 << 28 | 1 << 29;
    /// In leaf 7, EBX: AVX2, BMI2, AVX512F, AVX512BW.
    const AVX_512: u32 = 1 << 5 | 1 << 8 | 1 << 16 | 1 << 30;
    /// In leaf 7, ECX: AVX512_VBMI, VPCLMULQDQ.
    const VPCLMULQDQ: u32 = 1 << 1 | 1 << 10;
    /// In XCR0, the register state that the OS saves: SSE, AVX, and the three parts of AVX-512.
    const SAVED: u64 = 0b1110_0110;

    let leaf_1 = __cpuid(1).ecx;
    let leaf_7 = (__cpuid(0).eax >= 7).then(|| __cpuid_count(7, 0));
    let clmul = leaf_1 & CLMUL == CLMUL;
    let vpclmul = clmul
        && leaf_1 & AVX == AVX
        && leaf_7.is_some_and(|leaf| leaf.ebx & AVX_512 == AVX_512 && leaf.ecx & VPCLMULQDQ == VPCLMULQDQ)
        // SAFETY: the `AVX` mask checked above includes OSXSAVE, so the OS has enabled XGETBV.
        && unsafe { saved_state() } & SAVED == SAVED;
    (clmul, vpclmul)
}

/// Returns XCR0: the registers that the OS saves on a context switch.
#[target_feature(enable = "xsave")]
fn saved_state() -> u64 {
    // SAFETY: XCR0 exists on every CPU with XSAVE, which this function requires.
    unsafe { _xgetbv(0) }
}

impl Level {
    pub(super) fn name(self) -> &'static str {
        match self.0 {
            Set::Clmul => "pclmulqdq",
            Set::Vpclmul => "vpclmulqdq",
        }
    }

    #[inline]
    pub(super) fn checksum(self, bytes: &[u8]) -> u16 {
        // SAFETY: a `Level` is only created after the CPU features of its kernel were detected.
        unsafe {
            match self.0 {
                Set::Clmul => clmul::checksum(bytes),
                Set::Vpclmul => vpclmul::checksum(bytes),
            }
        }
    }

    #[inline]
    pub(super) fn key_checksum(self, key: &[u8]) -> u16 {
        // SAFETY: a `Level` is only created after the CPU features of its kernel were detected.
        unsafe {
            match self.0 {
                Set::Clmul => clmul::key_checksum(key),
                Set::Vpclmul => vpclmul::key_checksum(key),
            }
        }
    }

    #[inline]
    pub(super) fn key_checksums<K: AsRef<[u8]>>(self, keys: &[K], out: &mut [u16]) {
        // SAFETY: a `Level` is only created after the CPU features of its kernel were detected.
        unsafe {
            match self.0 {
                Set::Clmul => clmul::key_checksums(keys, out),
                Set::Vpclmul => vpclmul::key_checksums(keys, out),
            }
        }
    }
}
