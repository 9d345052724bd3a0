//! What differs between etcd 3.4.23, 3.5.33, 3.6.14 and 3.7.1, by their sources; and the gateway's HTTP.
#![cfg(feature = "gateway")]

use proptest::prelude::*;
use quorate::revision::gateway::{Gateway, Output};
use quorate::revision::*;

/// Which of the four versions have `words` in their answer. Key `a` was put twice with lease 1, and revision 3 is compacted.
fn say(path: &str, body: &str, words: &str) -> [bool; 4] {
    [Profile::V3_4, Profile::V3_5, Profile::V3_6, Profile::V3_7].map(|profile| {
        let mut store = Store::new(Config {
            profile,
            ..Config::default()
        });
        store.serve("/v3/lease/grant", br#"{"ID":1,"TTL":9}"#, 0);
        (0..2).for_each(|_| drop(store.serve("/v3beta/kv/put", br#"{"key":"YQ==","lease":1}"#, 0)));
        store.serve("/v3/kv/compaction", br#"{"revision":3}"#, 0);
        let served = store.serve(path, body.as_bytes(), 0);
        format!("{} {}", served.status, served.body).contains(words)
    })
}

#[test]
fn responses_differ_by_etcd_version() {
    let (yes, no) = (true, false);
    let put = r#"{"request_put":{"key":"Yg==","lease":2,"ignore_value":true}}"#;
    let both = format!(r#"{{"success":[{{"request_range":{{"key":"YQ==","revision":99}}}},{put}]}}"#);
    assert_eq!(say("/v3/kv/txn", &both, "future revision"), [no, no, yes, yes]);
    assert_eq!(
        say("/v3/kv/txn", &format!(r#"{{"success":[{put}]}}"#), "key not found"),
        [yes, yes, yes, no]
    );
    assert_eq!(
        say("/v3/kv/range", r#"{"key":"YQ==","keys_only":true}"#, "lease"),
        [yes, yes, yes, no]
    );
    assert_eq!(
        say("/v3/kv/range", r#"{"key":"YQ==","sort_order":9}"#, "invalid sort"),
        [no, no, yes, yes]
    );
    assert_eq!(say("/v3/lease/grant", r#"{"ID":1}"#, "412 "), [yes, no, no, no]);
    assert_eq!(say("/v3/kv/put", "{}", r#""error""#), [yes, yes, no, no]);
    // The stored hash is that from before it forgot.
    assert_eq!(
        say(
            "/v3/maintenance/hashkv",
            r#"{"revision":3}"#,
            r#""compact_revision":"-1""#
        ),
        [no, yes, yes, yes]
    );
    assert_eq!(
        say("/v3/maintenance/hashkv", "{}", r#""hash_revision":"3""#),
        [no, no, yes, yes]
    );
}

/// `lessor.findDueScheduledCheckpoints`, `lessor.Renew`.
#[test]
fn a_checkpoint_lets_a_long_lease_end_although_leaders_change() {
    let mut leader = Store::new(Config::default());
    for (id, ttl) in [(1, 3_600), (2, 500)] {
        leader.lease_grant(&LeaseGrantRequest { id, ttl }, 0).unwrap();
    }
    let left_at_next = |store: &Store| {
        let mut next = Store::from_snapshot(Config::default(), &store.snapshot()).unwrap();
        next.set_primary(true, 0, 0);
        next.lease_time_to_live(&LeaseTimeToLiveRequest { id: 1, keys: false }, 0)
            .ttl
    };
    assert_eq!(
        [299_999, 300_000, 300_000].map(|now| leader.next_lease_checkpoint(now)),
        [None, Some((1, 3_300)), None]
    );
    leader.checkpoint_lease(1, 3_300);
    assert_eq!(left_at_next(&leader), 3_300);
    leader.lease_keep_alive(1, 300_001);
    assert_eq!(leader.next_lease_checkpoint(300_001), Some((1, 0)));
    leader.checkpoint_lease(1, 0);
    assert_eq!(left_at_next(&leader), 3_600);
}

const REQUESTS: &[u8] = b"POST /v3/kv/put HTTP/1.1\r\ncontent-length: 14\r\n\r\n{\"key\":\"YQ==\"}\
POST /v3/lock/lock HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n2;x\r\n{\"\r\nd\r\nname\":\"YQ==\"}\r\n0\r\nA: b\r\n\r\n\
POST /v3/watch HTTP/1.1\r\nContent-Length: 63\r\n\r\n{\"create_request\":{\"key\":\"YQ==\",\"x\":\"\\\"}}\",\"start_revision\":1}}";

fn answers(bytes: &[u8], piece: usize) -> String {
    let mut gateway = Gateway::of_store(Store::new(Config::default()), "");
    let link = gateway.accept();
    bytes.chunks(piece).for_each(|piece| gateway.received(link, piece, 0));
    let said = std::iter::from_fn(|| gateway.poll()).map(|output| match output {
        Output::Send { bytes, .. } => String::from_utf8(bytes).unwrap(),
        _ => "<closed>".into(),
    });
    said.collect()
}

#[test]
fn requests_are_read_from_any_split_and_others_are_refused() {
    let whole = answers(REQUESTS, usize::MAX);
    assert!(
        whole.matches("200 OK").count() == 3 && whole.contains("events"),
        "{whole}"
    );
    (1..40).for_each(|piece| assert_eq!(answers(REQUESTS, piece), whole));
    assert!(answers(b"PRI * HTTP/2.0\r\n\r\n", 9).ends_with("not gRPC\"}<closed>"));
    let endless = [
        &b"POST /v3/kv/put HTTP/1.1\r\nContent-Length: 99999999999\r\n\r\n"[..],
        &vec![b' '; 9 << 20],
    ]
    .concat();
    assert!(answers(&endless, 1 << 16).ends_with("too large\"}<closed>"));
}

proptest! {
    #[test]
    fn a_corrupt_request_gets_an_http_response_or_none(at in 0..REQUESTS.len(), byte: u8, piece in 1_usize..99) {
        let mut bytes = REQUESTS.to_vec();
        bytes[at] = byte;
        let said = answers(&bytes, piece);
        prop_assert!(said.is_empty() || said.starts_with("HTTP/1.1 "));
    }
}

#[test]
fn a_refusal_names_its_cause() {
    let put = |headers: &str, body: &str| {
        let request = format!(
            "POST /v3/kv/txn HTTP/1.1\r\n{headers}Content-Length: {}\r\n\r\n{body}",
            body.len()
        );
        answers(request.as_bytes(), 4_096)
    };
    for (answer, cause) in [
        (
            put(&format!("Cookie: {}\r\n", "x".repeat(20_000)), "{}"),
            "longer than 16 KiB",
        ),
        (put("Transfer-Encoding: gzip\r\n", "{}"), "Transfer-Encoding"),
        (put("Content-Length: many\r\n", "{}"), "Content-Length"),
        (put("Bad Name: 1\r\n", "{}"), "invalid header"),
        (
            put(
                "",
                r#"{"success": [{"request_put": {"key": "Zm9v", "value": "not base64!"}}]}"#,
            ),
            "success[0].request_put.value: expected bytes in base64",
        ),
    ] {
        assert!(answer.contains(cause) && !answer.contains("gRPC"), "{cause}: {answer}");
    }
}
