//! Replays the fuzz targets' corpus, and seeded mutations of it, so that every test run fuzzes a little.

use std::fs;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::Path;

use crate::random::Random;

/// What a change may put in.
const PARTS: [&[u8]; 32] = [
    b"\r\n",
    b"\r",
    b"\n",
    b"+",
    b"-",
    b":",
    b"$",
    b"*",
    b"%",
    b"~",
    b">",
    b"|",
    b"_\r\n",
    b"#t\r\n",
    b",",
    b"(",
    b"!",
    b"=",
    b"$?\r\n",
    b";0\r\n",
    b"*?\r\n",
    b".\r\n",
    b"$-1\r\n",
    b"*-1\r\n",
    b"0",
    b"1",
    b"9223372036854775808",
    b"-",
    b"\"",
    b"'",
    b"\\x",
    b"\x00",
];

fn corpus(target: &str) -> Vec<(String, Vec<u8>)> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("../fuzz/corpus")
        .join(target);
    let entries = fs::read_dir(&folder).unwrap_or_else(|error| panic!("{}: {error}", folder.display()));
    let mut files: Vec<_> = entries.map(|entry| entry.expect("a file").path()).collect();
    files.sort();
    let name = |path: &Path| path.file_name().expect("a name").to_string_lossy().into_owned();
    files
        .iter()
        .map(|path| (name(path), fs::read(path).expect("a readable file")))
        .collect()
}

fn below(random: &mut Random, bound: usize) -> usize {
    random.below(bound.max(1) as u64) as usize
}

fn change(seed: &[u8], other: &[u8], random: &mut Random) -> Vec<u8> {
    let mut data = seed.to_vec();
    for _ in 0..=below(random, 4) {
        let at = below(random, data.len() + 1);
        let end = (at + below(random, 8)).min(data.len());
        match below(random, 6) {
            0 => drop(data.drain(at..end)),
            1 => drop(data.splice(at..end, PARTS[below(random, PARTS.len())].iter().copied())),
            2 => drop(data.splice(at..at, PARTS[below(random, PARTS.len())].iter().copied())),
            3 => data.extend_from_slice(&other[below(random, other.len())..]),
            4 => drop(data.splice(at..at, other[below(random, other.len())..].iter().copied().take(16))),
            _ => {
                if let Some(byte) = data.get_mut(at) {
                    *byte = below(random, 256) as u8;
                }
            }
        }
    }
    data
}

fn run(target: &str, changes: u64) {
    let check = quorate_fuzz::target(target).expect("a known target");
    let seeds = corpus(target);
    assert!(seeds.len() >= 10, "the corpus of {target} is there");
    for (name, seed) in &seeds {
        assert!(
            catch_unwind(|| check(seed)).is_ok(),
            "{target}/{name} fails: {}",
            seed.escape_ascii()
        );
    }
    for number in 0..changes {
        let random = &mut Random(number);
        let (name, seed) = &seeds[below(random, seeds.len())];
        let other = &seeds[below(random, seeds.len())].1;
        let data = change(seed, other, random);
        let ran = catch_unwind(AssertUnwindSafe(|| check(&data)));
        assert!(
            ran.is_ok(),
            "{target}: change {number} of {name} fails: {}",
            data.escape_ascii()
        );
    }
    println!("{target}: {} seeds, {changes} changes", seeds.len());
}

/// Declares a test for each target, with its number of mutations.
macro_rules! replay {
    ($($target:ident: $changes:expr,)*) => {
        $(
            #[test]
            fn $target() {
                run(stringify!($target), $changes);
            }
        )*

        #[test]
        fn every_target_is_replayed() {
            assert_eq!([$(stringify!($target)),*][..], quorate_fuzz::TARGETS.map(|(name, _)| name));
        }
    };
}

replay! {
    bus: 300,
    config: 1_000,
    decode: 6_000,
    grpc: 500,
    http: 500,
    json: 500,
    nodes: 300,
    raftpb: 2_000,
    requests: 6_000,
    scripts: 50,
    states: 500,
    traces: 1_000,
    urls: 1_000,
}
