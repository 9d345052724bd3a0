//! Decodes the recorded replies of a real redis-server in `tests/traces/redis`.

use std::fs::File;
use std::io;

use flate2::read::GzDecoder;
use quorate::resp::Limits;

use crate::common::{DRIVES, outcome, pieces, root};

/// Returns the decompressed text of a file in `tests/traces`.
pub(crate) fn read_trace(name: &str) -> String {
    let path = root().join("tests/traces").join(name);
    let text = File::open(&path).and_then(|file| io::read_to_string(GzDecoder::new(file)));
    text.unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

#[test]
fn every_recorded_answer_is_one_whole_reply_or_push_and_reply() {
    let text = read_trace("redis/real_redis_7_0_15.json.gz");
    let exchanges: Vec<serde_json::Value> = serde_json::from_str(&text).expect("a list of exchanges");
    assert_eq!(exchanges.len(), 61);
    for exchange in &exchanges {
        let wire: Vec<u8> = match exchange["wire"].as_str() {
            Some(wire) => wire
                .chars()
                .map(|c| u8::try_from(u32::from(c)).expect("Latin-1"))
                .collect(),
            None => panic!("no wire bytes in {exchange}"),
        };
        let whole = outcome(&Limits::default(), &[&wire], DRIVES[0]);
        let replies = whole.iter().filter(|line| !line.starts_with('>')).count();
        assert!(
            replies == 1 || (replies == 0 && whole.len() == 1),
            "{} gave {whole:?}",
            exchange["cmd"]
        );
        for size in [0, 1, 3] {
            for drive in DRIVES {
                assert_eq!(outcome(&Limits::default(), &pieces(&wire, size), drive), whole);
            }
        }
    }
}
