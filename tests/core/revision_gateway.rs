//! etcd's JSON gateway: texts and statuses are those that etcd 3.4.23 answers with.
#![cfg(feature = "gateway")]

use quorate::revision::client::{CallFailure, Mutex, Output};
use quorate::revision::{
    Compare, CompareResult, CompareTarget, Config, DeleteRangeRequest, Error, Event, EventType, KeyValue,
    LeaseGrantRequest, Output as Told, PutRequest, RangeRequest, RangeResponse, Request, RequestOp, Response,
    ResponseHeader, ResponseOp, SortOrder, SortTarget, Store, TxnRequest, TxnResponse, WatchCreateRequest,
    WatchResponse,
};
use serde_json::Value;

fn store() -> Store {
    Store::new(Config::default())
}

#[test]
fn gateway_responses_match_etcd() {
    let mut store = store();
    let mut ask = |path: &str, body: &str| {
        let served = store.serve(path, body.as_bytes(), 0);
        (served.status, served.body)
    };
    let ok = |body: &str| (200, body.to_owned());
    assert_eq!(
        ask("/v3/kv/put", r#"{"key":"YQ==","value":"MQ=="}"#),
        ok(r#"{"header":{"revision":"2"}}"#)
    );
    // Numbers may be numbers, and names those of protocol buffers.
    assert_eq!(
        ask("/v3/lease/grant", r#"{"TTL":60,"ID":"7"}"#),
        ok(r#"{"header":{"revision":"2"},"ID":"7","TTL":"60"}"#)
    );
    assert_eq!(
        ask("/v3/lease/keepalive", r#"{"ID":"7"}"#),
        ok(r#"{"result":{"header":{"revision":"2"},"ID":"7","TTL":"60"}}"#)
    );
    assert_eq!(
        ask("/v3/kv/range", r#"{"key":"YQ=="}"#),
        ok(
            r#"{"header":{"revision":"2"},"kvs":[{"key":"YQ==","create_revision":"2","mod_revision":"2","version":"1","value":"MQ=="}],"count":"1"}"#
        )
    );
    assert_eq!(
        ask("/v3/lease/leases", ""),
        ok(r#"{"header":{"revision":"2"},"leases":[{"ID":"7"}]}"#)
    );
    let refused = |status, code, text: &str| {
        let body = format!(r#"{{"error":"{text}","code":{code},"message":"{text}"}}"#);
        (status, body)
    };
    assert_eq!(
        ask("/v3/kv/put", "{}"),
        refused(400, 3, "etcdserver: key is not provided")
    );
    assert_eq!(
        ask("/v3/lease/revoke", r#"{"ID":"8"}"#),
        refused(404, 5, "etcdserver: requested lease not found")
    );
    assert_eq!(ask("/v3/kv/nothing", "{}").0, 404);
    assert_eq!(ask("/v3/kv/put", "{").0, 400);
}

/// What `protojson` takes, by which etcd's gateway reads since 3.6 (`encoding/protojson/decode.go`), and `jsonpb` before.
#[test]
fn requests_follow_the_protobuf_json_mapping() {
    let mut store = store();
    let mut ask = |path: &str, body: &str| {
        let served = store.serve(path, body.as_bytes(), 0);
        assert!(served.status == 200 || served.status == 400, "{}", served.body);
        (served.status == 200).then_some(served.body)
    };
    let deleted = |count: u32, revision: u32| {
        Some(format!(
            r#"{{"header":{{"revision":"{revision}"}},"deleted":"{count}"}}"#
        ))
    };
    for key in ["YQ==", "Yg==", "Yw=="] {
        ask("/v3/kv/put", &format!(r#"{{"key":"{key}"}}"#));
    }
    // Either name, and `null` for what is as it is by default.
    let delete = "/v3/kv/deleterange";
    assert_eq!(ask(delete, r#"{"key":"YQ==","rangeEnd":"Yw=="}"#), deleted(2, 5));
    assert_eq!(
        ask(delete, r#"{"key":"Yw==","range_end":null,"prevKv":null}"#),
        deleted(1, 6)
    );
    assert_eq!(
        ask(delete, r#"{"key":"YQ==","range_end":"Yw==","rangeEnd":"Yw=="}"#),
        None
    );
    // What there is not is passed over.
    let granted = r#"{"header":{"revision":"6"},"ID":"7","TTL":"60"}"#;
    assert_eq!(
        ask("/v3/lease/grant", r#"{"TTL":60.0,"ID":"7","ttl":5}"#).as_deref(),
        Some(granted)
    );
    assert_eq!(ask("/v3/lease/grant", r#"{"TTL":60.5}"#), None);
    // Of the requests in one place there can be one.
    let put = r#""request_put":{"key":"YQ=="}"#;
    assert_eq!(
        ask(
            "/v3/kv/txn",
            &format!(r#"{{"success":[{{{put},"requestRange":{{"key":"YQ=="}}}}]}}"#)
        ),
        None
    );
    assert!(
        ask(
            "/v3/kv/txn",
            &format!(r#"{{"success":[{{{put},"requestRange":null}}]}}"#)
        )
        .is_some()
    );
    assert_eq!(ask("/v3/kv/txn", r#"{"success":[null]}"#), None);
}

/// Writes a message, gives each field the name that protocol buffers give it in JSON, and reads that.
fn reads_json_names<T: serde::Serialize + serde::de::DeserializeOwned + PartialEq + std::fmt::Debug>(message: &T) {
    fn renamed(value: Value) -> Value {
        match value {
            Value::Array(items) => items.into_iter().map(renamed).collect(),
            Value::Object(fields) => fields
                .into_iter()
                .map(|(name, value)| {
                    let mut words = name.split('_');
                    let first = words.next().unwrap_or_default().to_owned();
                    let name = words.fold(first, |name, word| name + &word[..1].to_uppercase() + &word[1..]);
                    (name, renamed(value))
                })
                .collect(),
            other => other,
        }
    }
    let written = serde_json::to_value(message).expect("JSON");
    let read: T = serde_json::from_value(renamed(written)).expect("the same message");
    assert_eq!(read, *message);
}

#[test]
fn every_field_has_its_name_in_json() {
    let range = RangeRequest {
        key: b"a".into(),
        range_end: b"b".into(),
        limit: 1,
        revision: 2,
        sort_order: SortOrder::Descend,
        sort_target: SortTarget::Mod,
        serializable: true,
        keys_only: true,
        count_only: true,
        min_mod_revision: 3,
        max_mod_revision: 4,
        min_create_revision: 5,
        max_create_revision: 6,
    };
    let put = PutRequest {
        key: b"a".into(),
        value: b"b".into(),
        lease: 1,
        prev_kv: true,
        ignore_value: true,
        ignore_lease: true,
    };
    let delete = DeleteRangeRequest {
        key: b"a".into(),
        range_end: b"b".into(),
        prev_kv: true,
    };
    let compare = Compare {
        key: b"a".into(),
        target: CompareTarget::Lease,
        result: CompareResult::Less,
        version: 1,
        create_revision: 2,
        mod_revision: 3,
        value: b"b".into(),
        lease: 4,
        range_end: b"c".into(),
    };
    reads_json_names(&TxnRequest {
        compare: vec![compare],
        success: vec![RequestOp::Range(range), RequestOp::Put(put)],
        failure: vec![RequestOp::DeleteRange(delete), RequestOp::Txn(TxnRequest::default())],
    });
    reads_json_names(&WatchCreateRequest {
        key: b"a".into(),
        range_end: b"b".into(),
        start_revision: 1,
        progress_notify: true,
        filters: Vec::new(),
        prev_kv: true,
        watch_id: 2,
        fragment: true,
    });
    let header = ResponseHeader {
        cluster_id: 1,
        member_id: 2,
        revision: 3,
        raft_term: 4,
    };
    let kv = KeyValue {
        key: b"a"[..].into(),
        create_revision: 1,
        mod_revision: 2,
        version: 3,
        value: b"b"[..].into(),
        lease: 4,
    };
    let range = RangeResponse {
        header,
        kvs: vec![kv.clone()],
        more: true,
        count: 1,
    };
    reads_json_names(&TxnResponse {
        header,
        succeeded: true,
        responses: vec![
            ResponseOp::Range(range),
            ResponseOp::Put(Default::default()),
            ResponseOp::DeleteRange(Default::default()),
            ResponseOp::Txn(TxnResponse::default()),
        ],
    });
    reads_json_names(&WatchResponse {
        header,
        watch_id: 1,
        created: true,
        canceled: true,
        compact_revision: 2,
        cancel_reason: "why".into(),
        fragment: true,
        events: vec![Event {
            kind: EventType::Delete,
            kv: kv.clone(),
            prev_kv: Some(kv),
        }],
    });
}

/// `rpc.proto` binds three requests to a second path, which clients of 3.3 and `etcd3gw` take.
#[test]
fn lease_calls_except_grant_also_have_a_kv_path() {
    let mut store = store();
    let mut ask = |path: &str| store.serve(path, br#"{"ID":"7","TTL":"60"}"#, 0).status;
    assert_eq!(ask("/v3/lease/grant"), 200);
    assert_eq!(ask("/v3/kv/lease/timetolive"), 200);
    assert_eq!(ask("/v3/kv/lease/leases"), 200);
    assert_eq!(ask("/v3/kv/lease/revoke"), 200);
    assert_eq!(ask("/v3/kv/lease/grant"), 404);
}

/// etcd takes requests of 1.5 MiB (`--max-request-bytes`); one that is a member of a group applies whatever was agreed on.
#[test]
fn a_request_that_is_too_large_is_refused() {
    let mut store = store();
    let put = |bytes: usize| {
        let request = PutRequest {
            key: b"a".into(),
            value: vec![0; bytes],
            ..PutRequest::default()
        };
        Request::Put(request)
    };
    let mut serve = |request: &Request| {
        let served = store.serve(request.path(), request.to_json().as_bytes(), 0);
        (served.status, served.body.contains("etcdserver: request is too large"))
    };
    assert_eq!(serve(&put(1_500_000)), (200, false));
    assert_eq!(serve(&put(1_600_000)), (400, true));
    assert!(store.apply(&put(1_600_000), 0).is_ok());
}

#[test]
fn server_responses_and_errors_are_parsed() {
    let request = Request::LeaseGrant(LeaseGrantRequest { ttl: 9, id: 0 });
    let read = |body: &str| request.read_answer(body.as_bytes());
    let Ok(Ok(Response::LeaseGrant(granted))) = read(r#"{"header":{"cluster_id":"14841639068965178418"},"ID":"7587"}"#)
    else {
        panic!("an answer")
    };
    assert_eq!(granted.id, 7587);
    let error = |text: &str, code| read(&format!(r#"{{"error":"{text}","code":{code},"message":"{text}"}}"#));
    assert_eq!(
        error("etcdserver: lease already exists", 9),
        Ok(Err(CallFailure::Refused(Error::LeaseExists)))
    );
    // Another member may answer, or this one soon.
    assert_eq!(error("etcdserver: leader changed", 14), Ok(Err(CallFailure::Lost)));
    assert_eq!(error("not a primary lessor", 2), Ok(Err(CallFailure::Lost)));
    for (text, code, refused) in [
        ("etcdserver: permission denied", 7, Error::PermissionDenied),
        ("etcdserver: invalid auth token", 16, Error::InvalidAuthToken),
        ("something else", 2, Error::Server(2)),
    ] {
        assert_eq!(error(text, code), Ok(Err(CallFailure::Refused(refused))));
    }
    // Nothing at all is not an etcd that has nothing.
    for other in ["<html>", "", "{}", r#"{"status":"bad gateway"}"#] {
        assert_eq!(read(other).map_err(|error| error.code()), Err("invalid_message"));
    }
}

/// A lock over text alone, as a program has it that speaks to the gateway.
#[test]
fn a_mutex_works_over_the_json_gateway() {
    let mut store = store();
    for id in [1, 2] {
        store.serve(
            "/v3/lease/grant",
            format!(r#"{{"TTL":"60","ID":"{id}"}}"#).as_bytes(),
            0,
        );
    }
    let mut nodes = [Mutex::new(b"l", 1), Mutex::new(b"l", 2)];
    nodes.iter_mut().for_each(Mutex::lock);
    let mut held = Vec::new();
    while held.len() < 2 {
        for (stream, node) in nodes.iter_mut().enumerate() {
            while let Some(output) = node.poll() {
                match output {
                    Output::Call(call) => {
                        let answer = store.serve(call.path(), call.body().as_bytes(), 0);
                        let answer = call.request.read_answer(answer.body.as_bytes()).expect("an answer");
                        node.answer(call.id, answer, 0);
                    }
                    Output::Watch(request) => {
                        let made = store.serve_watch(stream as u64, request.to_json().as_bytes());
                        made.expect("a watch");
                    }
                    Output::Held { token, .. } => {
                        held.push((stream, token));
                        node.unlock();
                    }
                    _ => {}
                }
            }
        }
        while let Some(output) = store.poll() {
            let Told::News { stream, response } = output else {
                continue;
            };
            let line = response.to_json();
            let response = WatchResponse::from_json(line.as_bytes()).expect("news");
            nodes[stream as usize].watched(&response);
        }
    }
    assert_eq!(held, [(0, 2), (1, 4)]);
}

#[test]
fn a_stream_of_watches_takes_three_kinds_of_requests() {
    let mut store = store();
    let mut say = |body: &str| {
        let taken = store.serve_watch(1, body.as_bytes()).is_ok();
        let told = std::iter::from_fn(|| store.poll());
        let told = told.filter_map(|output| match output {
            Told::News { response, .. } => Some(response.to_json()),
            _ => None,
        });
        (taken, told.collect::<Vec<_>>().concat())
    };
    let told = |text: &str| (true, text.to_owned());
    assert_eq!(
        say(r#"{"create_request":{"key":"YQ==","watch_id":"3"}}"#),
        told(r#"{"result":{"header":{"revision":"1"},"watch_id":"3","created":true}}"#)
    );
    assert_eq!(
        say(r#"{"progress_request":{}}"#),
        told(r#"{"result":{"header":{"revision":"1"},"watch_id":"-1"}}"#)
    );
    assert_eq!(
        say(r#"{"cancel_request":{"watch_id":"3"}}"#),
        told(r#"{"result":{"header":{"revision":"1"},"watch_id":"3","canceled":true}}"#)
    );
    assert_eq!(say("{}"), (false, String::new()));
    assert_eq!(
        say(r#"{"createRequest":{"key":"YQ==","watchId":3,"startRevision":null},"cancelRequest":null}"#),
        told(r#"{"result":{"header":{"revision":"1"},"watch_id":"3","created":true}}"#)
    );
    assert_eq!(
        say(r#"{"cancelRequest":{"watchId":3}}"#),
        told(r#"{"result":{"header":{"revision":"1"},"watch_id":"3","canceled":true}}"#)
    );
    assert_eq!(
        say(r#"{"progressRequest":{},"cancelRequest":{}}"#),
        (false, String::new())
    );
}
