//! The expected tokens are those that releases up to 0.1.0 hashed. Stored data depends on them: never update one.

use alloc::vec;

use super::*;
use crate::added::Added;
use crate::collections::{SortedMap, SortedSet};

/// Asserts that `value` hashes as the `|`-separated tokens do.
#[track_caller]
fn assert_tokens(value: impl Pinned, tokens: &str) {
    let mut hasher = StateHasher::new();
    for token in tokens.split('|') {
        hasher.bytes(token.as_bytes());
    }
    assert_eq!(of_text(&value), hasher.finish(), "expected {tokens}");
}

#[pinned("Link id since")]
#[cfg_attr(feature = "serde", derive(serde::Serialize, crate::de::Deserialize))]
struct Connection {
    number: u64,
    opened_at: Added<Option<u64>>,
}

#[pinned("Idle, UnderWay since, Done")]
#[cfg_attr(
    feature = "serde",
    derive(serde::Serialize, crate::de::Deserialize),
    serde(rename_all = "snake_case")
)]
enum Phase {
    Unused,
    InFlight { started_at: i64 },
    Complete(bool, u8),
}

#[test]
fn renamed_types_fields_and_variants_keep_their_hash() {
    let opened_at = Added(Some(0));
    assert_tokens(
        Connection { number: 7, opened_at },
        "Link| { |id|: |7|, |since|: |Some|(|0|)| }",
    );
    assert_tokens(Phase::Unused, "Idle");
    assert_tokens(Phase::InFlight { started_at: -12 }, "UnderWay| { |since|: |-|12| }");
    assert_tokens(Phase::Complete(true, 0), "Done|(|true|, |0|)");
}

#[cfg(feature = "serde")]
#[test]
fn renamed_fields_and_variants_keep_their_json() {
    let json = r#"[{"id":7,"since":null},{"under_way":{"since":1}}]"#;
    let read: (Connection, Phase) = serde_json::from_str(json).unwrap();
    assert_eq!(read.0.number, 7);
    assert_eq!(serde_json::to_string(&read).unwrap(), json);
}

#[test]
fn an_added_field_is_left_out_while_it_has_its_default() {
    let opened_at = Added(None);
    assert_tokens(Connection { number: 7, opened_at }, "Link| { |id|: |7| }");
}

#[test]
fn collections_hash_as_fixed_tokens() {
    assert_tokens(vec![(1u8, u64::MAX)], "[||(|1|, |18446744073709551615|)|]");
    assert_tokens(SortedSet::from_iter([1u8, 2]), "{|1|, |2|}");
    assert_tokens(
        SortedMap::from_iter([(1u8, i64::MIN), (2, 0)]),
        "{|1|: |-|9223372036854775808|, |2|: |0|}",
    );
    assert_tokens([Ok(1u16..=2), Err(None::<u8>)], "[|Ok|(|1|..=|2|)|, |Err|(|None|)|]");
}

#[test]
fn doubles_hash_as_fixed_tokens() {
    for (value, tokens) in [
        (-0.0, "-|0.|0"),
        (1.5, "1|.|5"),
        (12.0, "12|.|0"),
        (1200.0, "12|00|.|0"),
        (0.25, "0.|25"),
        (0.0001, "0.|000|1"),
        (0.000015, "1|.|5|e-|5"),
        (1e15, "1|000000000000000|.|0"),
        (1e16, "1|e|16"),
        (f64::NEG_INFINITY, "-|inf"),
        (-f64::NAN, "NaN"),
    ] {
        assert_tokens(value, tokens);
    }
}

#[test]
fn strings_are_escaped_by_frozen_tables() {
    assert_tokens("", r#""||""#);
    assert_tokens("é'中\n\"e\u{301}\u{7f}", r#""|é'中|\n||\"|e|\u{301}||\u{7f}||""#);
    // Assigned in Unicode 17, and unassigned there.
    assert_tokens("\u{20c1}\u{20cf}", "\"|\u{20c1}|\\u{20cf}||\"");
    assert_ne!(of_text_in(&"\u{20c1}", Unicode::V16), of_text(&"\u{20c1}"));
    assert_eq!(of_text_in(&"é中\u{20cf}", Unicode::V16), of_text(&"é中\u{20cf}"));
}

#[cfg(feature = "resp")]
#[test]
fn replies_hash_as_fixed_tokens() {
    let mut decoder = crate::resp::Decoder::default();
    decoder.feed(b"*5\r\n$5\r\na'\xff\0b\r\n%1\r\n+k\r\n,1.5\r\n=5\r\ntxt:v\r\n_\r\n(12\r\n");
    let value = decoder.poll().unwrap().unwrap().to_value();
    assert_tokens(
        value,
        concat!(
            r#"Array [||BulkString("|a|\'||\xff||\x00|b|")|, |Map {||SimpleString("|k|")|: |Double|(|1|.|5|)|}|, |"#,
            r#"Verbatim(|txt|:"|v|")|, |Null|, |BigNumber(|12|)|]"#
        ),
    );
}
