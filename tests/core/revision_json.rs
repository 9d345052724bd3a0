//! The gateway's JSON reader, against `serde_json`'s tree of values.
#![cfg(feature = "gateway")]

use proptest::prelude::*;
use quorate::revision::{Request, TxnRequest};
use serde_json::Value;

fn read(body: &str) -> Result<TxnRequest, String> {
    match Request::from_json("/v3/kv/txn", body.as_bytes()).unwrap() {
        Ok(Request::Txn(txn)) => Ok(txn),
        Ok(other) => panic!("unexpected request {other:?}"),
        Err(error) => Err(error.reason),
    }
}

fn object(fields: impl Strategy<Value = (&'static str, String)>) -> impl Strategy<Value = String> {
    let field = (fields, prop::sample::select(&["", " ", "\r\n\t"][..]))
        .prop_map(|((name, value), space)| format!("{space}\"{name}\"{space}:{space}{value}{space}"));
    prop::collection::vec(field, 0..4).prop_map(|fields| format!("{{{}}}", fields.join(",")))
}

fn list(item: impl Strategy<Value = String>) -> impl Strategy<Value = String> {
    prop::collection::vec(item, 0..3).prop_map(|items| format!("[ {} ]", items.join(" , ")))
}

/// Returns transactions whose fields may be repeated, escaped, unknown or of the wrong type.
fn transaction() -> impl Strategy<Value = String> {
    const FIELDS: &[(&str, &str)] = &[
        ("key", r#""YQ==""#),
        ("key", r#""\/\/8=""#),
        (r"k\u0065y", r#""Yg==""#),
        ("key", "null"),
        ("key", "7"),
        ("lease", "-3"),
        ("lease", "2e1"),
        ("lease", "0.5"),
        ("lease", r#""12""#),
        ("lease", "9223372036854775808"),
        ("prevKv", "true"),
        ("prev_kv", "false"),
        ("target", "2"),
        ("target", r#""VALUE""#),
        ("notes", r#"[{"key":"}],\""},[],-1.5]"#),
    ];
    let message = || object(prop::sample::select(FIELDS).prop_map(|(name, value)| (name, value.to_owned())));
    Just("{}".to_owned()).prop_recursive(2, 8, 2, move |nested| {
        let operation = object(prop_oneof![
            (Just("request_put"), message()),
            (Just("requestTxn"), nested)
        ]);
        object(prop_oneof![
            (Just("compare"), list(message())),
            (Just("success"), list(operation))
        ])
    })
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: prop::test_runner::RngSeed::Fixed(1), ..ProptestConfig::with_cases(2_000) })]

    #[test]
    fn reading_in_place_agrees_with_a_tree(body in transaction()) {
        let tree: Value = serde_json::from_str(&body).unwrap();
        prop_assert_eq!(read(&body).ok(), serde_json::from_value(tree).ok());
    }
}

#[test]
fn errors_name_the_field_or_the_limit() {
    let nested = |levels| r#"{"success":[{"request_txn":"#.repeat(levels) + "{}" + &"}]}".repeat(levels);
    assert!(read(&nested(42)).is_ok());
    assert!(
        read(&nested(43))
            .unwrap_err()
            .ends_with("nested deeper than 128 levels")
    );
    assert_eq!(
        read(r#"{"compare":[{},{"lease":"x"}]}"#).unwrap_err(),
        "compare[1].lease: expected a 64-bit integer"
    );
    assert_eq!(
        read(r#"{"success":{}}"#).unwrap_err(),
        "success: expected a list, found {}"
    );
}
