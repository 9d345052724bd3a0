//! Runs the target that `FUZZ_TARGET` names: under libFuzzer if built with `--cfg fuzzing`, otherwise on the given
//! files.
#![cfg_attr(fuzzing, no_main)]

use std::sync::LazyLock;

use quorate_fuzz::{Check, target};

static CHECK: LazyLock<Check> = LazyLock::new(|| {
    let name = std::env::var("FUZZ_TARGET").unwrap_or_default();
    target(&name).expect("FUZZ_TARGET names a folder of tests/fuzz/corpus")
});

#[cfg(fuzzing)]
libfuzzer_sys::fuzz_target!(|data: &[u8]| CHECK(data));

#[cfg(not(fuzzing))]
fn main() -> std::io::Result<()> {
    for path in std::env::args_os().skip(1) {
        CHECK(&std::fs::read(path)?);
    }
    Ok(())
}
