//! Our decoder beside `redis-protocol` on whole replies. Where they differ, the difference is one of its faults that are
//! listed here, each with the rule of the protocol that it misses.

use std::cell::Cell;

use proptest::prelude::*;
use proptest::test_runner::TestRunner;
use quorate::resp::{Decoder, Kind, Value};
use redis_protocol::resp2::types::OwnedFrame as Frame2;
use redis_protocol::resp3::types::{OwnedFrame as Frame3, Resp3Frame, VerbatimStringFormat};

use crate::common::values::{Dice, any_resp2_value, any_value, write_resp2, write_resp3};
use crate::common::{cases, quote};

/// The first reply in the bytes, as text in which the order of maps and sets is lost, for the peer loses it.
type Outcome = Result<Option<String>, String>;

fn ours(bytes: &[u8]) -> (Outcome, Option<Value>) {
    let mut decoder = Decoder::default();
    decoder.feed(bytes);
    match decoder.poll() {
        Ok(Some(view)) => {
            let value = view.to_value();
            (Ok(Some(our_text(&value))), Some(value))
        }
        Ok(None) => (Ok(None), None),
        Err(error) => (Err(error.code().into()), None),
    }
}

fn peer2(bytes: &[u8]) -> Outcome {
    let decoded = redis_protocol::resp2::decode::decode(bytes).map_err(|error| error.to_string())?;
    Ok(decoded.map(|(frame, _)| text2(&frame)))
}

fn peer3(bytes: &[u8]) -> Outcome {
    let decoded = redis_protocol::resp3::decode::complete::decode(bytes).map_err(|error| error.to_string())?;
    Ok(decoded.map(|(frame, _)| text3(&frame)))
}

fn list(kind: &str, items: impl Iterator<Item = String>) -> String {
    format!("{kind}({})", items.collect::<Vec<_>>().join(", "))
}

fn sorted(kind: &str, items: impl Iterator<Item = String>) -> String {
    let mut items: Vec<String> = items.collect();
    items.sort();
    list(kind, items.into_iter())
}

fn pair((key, value): (String, String)) -> String {
    format!("{key}: {value}")
}

fn double(value: f64) -> String {
    if value.is_nan() {
        "nan".into()
    } else {
        format!("{:016x}", value.to_bits())
    }
}

fn our_text(value: &Value) -> String {
    match value {
        Value::SimpleString(text) => list("simple", [quote(text)].into_iter()),
        Value::SimpleError(text) => list("error", [quote(text)].into_iter()),
        Value::Integer(integer) => integer.to_string(),
        Value::BulkString(text) => quote(text),
        Value::Null | Value::NullArray => "null".into(),
        Value::Boolean(boolean) => boolean.to_string(),
        Value::Double(value) => double(*value),
        Value::BigNumber(text) => list("big", [quote(text)].into_iter()),
        Value::BulkError(text) => list("bulk_error", [quote(text)].into_iter()),
        Value::Verbatim { format, data } => list("verbatim", [quote(format), quote(data)].into_iter()),
        Value::Array(items) => list("array", items.iter().map(our_text)),
        Value::Push(items) => list("push", items.iter().map(our_text)),
        Value::Set(items) => sorted("set", items.iter().map(our_text)),
        Value::Map(pairs) => sorted(
            "map",
            pairs.iter().map(|(key, value)| pair((our_text(key), our_text(value)))),
        ),
        Value::Attributed(inner) => {
            let pairs = inner
                .attributes
                .iter()
                .map(|(key, value)| pair((our_text(key), our_text(value))));
            format!("{} {}", sorted("attributes", pairs), our_text(&inner.value))
        }
        other => panic!("{other} is new here"),
    }
}

fn text2(frame: &Frame2) -> String {
    match frame {
        Frame2::SimpleString(text) => list("simple", [quote(text)].into_iter()),
        Frame2::Error(text) => list("error", [quote(text.as_bytes())].into_iter()),
        Frame2::Integer(integer) => integer.to_string(),
        Frame2::BulkString(text) => quote(text),
        Frame2::Array(items) => list("array", items.iter().map(text2)),
        Frame2::Null => "null".into(),
    }
}

fn text3(frame: &Frame3) -> String {
    let text = match frame {
        Frame3::BlobString { data, .. } => quote(data),
        Frame3::BlobError { data, .. } => list("bulk_error", [quote(data)].into_iter()),
        Frame3::SimpleString { data, .. } => list("simple", [quote(data)].into_iter()),
        Frame3::SimpleError { data, .. } => list("error", [quote(data.as_bytes())].into_iter()),
        Frame3::Boolean { data, .. } => data.to_string(),
        Frame3::Null => "null".into(),
        Frame3::Number { data, .. } => data.to_string(),
        Frame3::Double { data, .. } => double(*data),
        Frame3::BigNumber { data, .. } => list("big", [quote(data)].into_iter()),
        Frame3::VerbatimString { data, format, .. } => {
            let format = match format {
                VerbatimStringFormat::Text => "txt",
                VerbatimStringFormat::Markdown => "mkd",
            };
            list("verbatim", [quote(format.as_bytes()), quote(data)].into_iter())
        }
        Frame3::Array { data, .. } => list("array", data.iter().map(text3)),
        Frame3::Push { data, .. } => list("push", data.iter().map(text3)),
        Frame3::Set { data, .. } => sorted("set", data.iter().map(text3)),
        Frame3::Map { data, .. } => sorted("map", data.iter().map(|(key, value)| pair((text3(key), text3(value))))),
        // The start of a stream, or a piece of one: another function reads those.
        _ => "part of a stream".into(),
    };
    match frame.attributes() {
        Some(attributes) => {
            let pairs = attributes.iter().map(|(key, value)| pair((text3(key), text3(value))));
            format!("{} {text}", sorted("attributes", pairs))
        }
        None => text,
    }
}

/// What `redis-protocol` 6 does otherwise with replies that are right.
fn fault_with(value: &Value, wire: &[u8]) -> Option<&'static str> {
    let mut decoder = Decoder::default();
    decoder.feed(wire);
    let Ok(Some(view)) = decoder.poll() else { return None };
    let tokens: Vec<_> = view.tokens().collect();
    let has = |kinds: &[Kind]| tokens.iter().any(|token| kinds.contains(&token.kind));
    let text = |token: &quorate::resp::Token| {
        let start = (token.offset + u64::from(token.header)) as usize;
        &wire[start..start + token.length as usize]
    };
    let was_push = |token: &quorate::resp::Token| token.kind == Kind::Array && wire[token.offset as usize] == b'>';
    if tokens[0].offset > 0 || tokens.iter().any(was_push) {
        return Some("a push inside a reply is taken as a value of it");
    }
    if tokens.iter().any(|token| token.streamed) {
        return Some("streams: none inside a whole reply");
    }
    if has(&[Kind::NullBulk, Kind::NullArray]) {
        return Some("RESP2 nulls are refused in RESP3");
    }
    if has(&[Kind::Attribute]) {
        return Some("attributes: not twice, not before a null, lost at some depths");
    }
    if tokens
        .iter()
        .any(|token| token.kind == Kind::Verbatim && !matches!(&text(token)[..4], b"txt:" | b"mkd:"))
    {
        return Some("verbatim formats other than txt and mkd are refused");
    }
    if tokens.iter().any(|token| {
        matches!(token.kind, Kind::SimpleError | Kind::Verbatim | Kind::BulkError)
            && std::str::from_utf8(text(token)).is_err()
    }) {
        return Some("errors that are not UTF-8 are refused");
    }
    if tokens
        .iter()
        .any(|token| token.kind == Kind::Double && text(token).eq_ignore_ascii_case(b"-nan"))
    {
        return Some("-nan");
    }
    hash_fault(value)
}

/// Maps and sets are hash tables there: aggregates and doubles cannot be keys, what is equal is lost.
fn hash_fault(value: &Value) -> Option<&'static str> {
    let plain = |value: &Value| {
        !matches!(
            value,
            Value::Array(_) | Value::Map(_) | Value::Set(_) | Value::Double(_) | Value::Attributed(_)
        )
    };
    let distinct = |keys: &[&Value]| keys.iter().enumerate().all(|(at, key)| !keys[..at].contains(key));
    let (keys, children): (Vec<&Value>, Vec<&Value>) = match value {
        Value::Array(items) | Value::Push(items) => (Vec::new(), items.iter().collect()),
        Value::Set(items) => (items.iter().collect(), items.iter().collect()),
        Value::Map(pairs) => (
            pairs.iter().map(|(key, _)| key).collect(),
            pairs.iter().flat_map(|(key, value)| [key, value]).collect(),
        ),
        _ => (Vec::new(), Vec::new()),
    };
    if !keys.iter().all(|key| plain(key)) {
        return Some("keys and elements that cannot be hashed");
    }
    if !distinct(&keys) {
        return Some("keys and elements that are equal are lost");
    }
    children.into_iter().find_map(hash_fault)
}

/// What `redis-protocol` 6 lets through, by the code of our error.
const LENIENT: &[(&str, &str)] = &[
    ("missing_terminator", "the bytes behind a payload are not looked at"),
    ("line_break_in_line", "a lone CR or LF is kept in a line"),
    ("nested_push", "a push inside a push is taken as a value"),
    (
        "unknown_type",
        "behind a push that was taken as the last value, which is not looked at",
    ),
    (
        "invalid_length",
        "a plus sign before a length, and other negative lengths",
    ),
    (
        "invalid_double",
        "whatever Rust's own parser takes: `.5`, `5.`, `infinity`, `NaN`",
    ),
    ("invalid_big_number", "big numbers are not looked at"),
    ("invalid_null", "what stands in a null is not looked at"),
    (
        "invalid_verbatim",
        "a length that is too short for the format waits for more",
    ),
    ("unexpected_end", "an end outside a stream waits for more"),
    ("invalid_chunk", "streams are read by another function"),
    ("dangling_attribute", "streams are read by another function"),
    ("odd_map", "streams are read by another function"),
    ("bulk_limit", "no limits"),
    ("elements_limit", "no limits"),
    ("line_limit", "no limits"),
];

#[test]
fn the_corpus_agrees_but_for_listed_faults() {
    // Left out: files that would overflow the peer's stack or are about limits that it has not.
    let skipped = ["attacks.txt", "limits.txt"];
    let (mut agreed, mut faults, mut lenient) = (0, 0, 0);
    for case in cases("resp") {
        let about_limits = skipped.iter().any(|file| case.place.starts_with(file)) || !case.options.is_empty();
        if case.command != "decode" || about_limits {
            continue;
        }
        let bytes = case.bytes();
        let (ours, value) = ours(&bytes);
        let peer = peer3(&bytes);
        match (&ours, &peer) {
            (Ok(ours), Ok(peer)) if ours == peer => agreed += 1,
            (Err(_), Err(_)) => agreed += 1,
            (Err(code), Ok(peer)) => {
                assert!(
                    LENIENT.iter().any(|(listed, _)| listed == code),
                    "{}: {code}, peer {peer:?}",
                    case.place
                );
                lenient += 1;
            }
            (Ok(Some(_)), _) => {
                let fault = value.as_ref().and_then(|value| fault_with(value, &bytes));
                assert!(fault.is_some(), "{}: ours {ours:?}, peer {peer:?}", case.place);
                faults += 1;
            }
            (Ok(None), _) => {
                let stream = bytes.windows(3).any(|bytes| bytes == b"?\r\n");
                // A push inside is an element there, so that less is wanted.
                let push = bytes.windows(3).any(|bytes| bytes == b"\r\n>");
                assert!(
                    stream || push || bytes.is_empty(),
                    "{}: ours needs more, peer {peer:?}",
                    case.place
                );
                faults += 1;
            }
        }
    }
    println!("{agreed} agree, {faults} are listed faults, {lenient} are let through there");
    assert!(agreed > 150, "{agreed} agree");
}

/// Runs `check` on many values; at least a quarter of them must agree outright.
fn compare_many(values: impl Strategy<Value = Value>, check: impl Fn(&Value, u64) -> Result<bool, String>) {
    let config = ProptestConfig {
        cases: 512,
        failure_persistence: None,
        ..ProptestConfig::default()
    };
    let agreed = Cell::new(0);
    // Seeded, because the share that agrees is random too.
    let random = proptest::test_runner::TestRng::deterministic_rng(config.rng_algorithm);
    let result = TestRunner::new_with_rng(config, random).run(&(values, any::<u64>()), |(value, seed)| {
        let same = check(&value, seed).map_err(TestCaseError::fail)?;
        agreed.set(agreed.get() + u32::from(same));
        Ok(())
    });
    if let Err(failure) = result {
        panic!("{failure}");
    }
    println!("{} of 512 agree, the rest are listed faults", agreed.get());
    assert!(agreed.get() >= 128, "{} of 512 agree", agreed.get());
}

#[test]
fn values_of_resp3_agree_but_for_listed_faults() {
    compare_many(any_value(), |value, seed| {
        let mut bytes = Vec::new();
        write_resp3(value, &mut Dice::new(seed), &mut bytes);
        let (ours, decoded) = ours(&bytes);
        let peer = peer3(&bytes);
        if ours == peer {
            return Ok(true);
        }
        match fault_with(&decoded.expect("a value"), &bytes) {
            Some(_) => Ok(false),
            None => Err(format!("{} ours {ours:?}, peer {peer:?}", quote(&bytes))),
        }
    });
}

#[test]
fn values_of_resp2_agree_but_for_errors_that_are_not_utf8() {
    compare_many(any_resp2_value(), |value, seed| {
        let mut bytes = Vec::new();
        write_resp2(value, &mut Dice::new(seed), &mut bytes);
        let (ours, _) = ours(&bytes);
        let peer = peer2(&bytes);
        if ours == peer {
            return Ok(true);
        }
        if has_broken_error(value) && peer.is_err() {
            return Ok(false);
        }
        Err(format!("{} ours {ours:?}, peer {peer:?}", quote(&bytes)))
    });
}

fn has_broken_error(value: &Value) -> bool {
    match value {
        Value::SimpleError(text) => std::str::from_utf8(text).is_err(),
        Value::Array(items) => items.iter().any(has_broken_error),
        _ => false,
    }
}
