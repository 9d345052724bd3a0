//! gRPC calls on a gateway, and the client that makes them. `tests/live/python/test_etcd_grpc.py` compares with etcd.

use quorate::revision::cluster::{self, ClusterClient, Error, Outcome};
use quorate::revision::gateway::grpc::{Frame, FrameDecoder};
use quorate::revision::gateway::{Gateway, HttpClient, HttpRequest, Output};
use quorate::revision::proxy::{self, Proxy};
use quorate::revision::{Config, Namespace, PutRequest, Request, Store};

const PUT: &str = "/etcdserverpb.KV/Put";
const WATCH: &str = "/etcdserverpb.Watch/Watch";
/// A put of the key `k`, and a request to watch it.
const PUT_K: &[u8] = b"\0\0\0\0\x03\x0a\x01k";
const WATCH_K: &[u8] = b"\0\0\0\0\x05\x0a\x03\x0a\x01k";

fn gateway() -> Gateway {
    Gateway::of_store(Store::new(Config::default()), "http://localhost:2379")
}

fn encoded(frames: &[Frame<'_>]) -> Vec<u8> {
    let mut bytes = Vec::new();
    frames.iter().for_each(|frame| frame.encode(&mut bytes));
    bytes
}

#[derive(Debug, Default, PartialEq)]
struct Received {
    data: Vec<u8>,
    flushes: usize,
    status: Option<(u8, String)>,
    is_closed: bool,
}

/// Drains the gateway, and returns what one call got.
fn receive(gateway: &mut Gateway, call: u32) -> Received {
    let (mut received, mut frames) = (Received::default(), FrameDecoder::default());
    while let Some(output) = gateway.poll() {
        match output {
            Output::Send { link, bytes } if link == call => frames.feed(&bytes),
            output => received.is_closed |= output == Output::Close { link: call },
        }
    }
    while let Some(frame) = frames.poll() {
        match frame {
            Frame::Data(data) => received.data.extend(data),
            Frame::Flush => received.flushes += 1,
            Frame::Status { code, message } => received.status = Some((code, message.into())),
            other => panic!("{other:?}"),
        }
    }
    received
}

fn exchange(gateway: &mut Gateway, frames: &[Frame<'_>]) -> Received {
    let call = gateway.accept();
    gateway.received(call, &encoded(frames), 0);
    receive(gateway, call)
}

#[test]
fn a_call_may_be_split_at_any_point() {
    let expected = exchange(&mut gateway(), &[Frame::Head(PUT), Frame::Data(PUT_K), Frame::End]);
    assert_eq!(expected.data, b"\0\0\0\0\x04\x0a\x02\x18\x02");
    assert_eq!(
        (&expected.status, expected.is_closed),
        (&Some((0, String::new())), true)
    );
    for cut in 0..PUT_K.len() {
        let (start, rest) = PUT_K.split_at(cut);
        let (mut gateway, frames) = (gateway(), [Frame::Head(PUT), Frame::Data(start), Frame::Data(rest)]);
        let call = gateway.accept();
        encoded(&frames)
            .iter()
            .for_each(|byte| gateway.received(call, &[*byte], 0));
        assert_eq!(receive(&mut gateway, call), expected);
    }
}

#[test]
fn invalid_calls_end_with_a_status_and_change_nothing() {
    let mut nested = Vec::new();
    for _ in 0..400 {
        let length =
            |tag: u8, inner: &[u8]| [&[tag, inner.len() as u8 | 128, (inner.len() >> 7) as u8], inner].concat();
        nested = length(0x12, &length(0x22, &nested));
    }
    let nested = [&[0][..], &(nested.len() as u32).to_be_bytes(), &nested].concat();
    for (head, rest, code, cause) in [
        (PUT, &[Frame::End][..], 2, "EOF"),
        (PUT, &[Frame::Data(&PUT_K[..7]), Frame::End], 13, "unexpected EOF"),
        (
            PUT,
            &[Frame::Data(b"\0\xff\xff\xff\xff")],
            8,
            "(4294967295 vs. 2097152)",
        ),
        (PUT, &[Frame::Data(b"\x01\0\0\0\0")], 13, "compressed flag"),
        (PUT, &[Frame::Data(b"\0\0\0\0\x01\xff")], 13, "unmarshalling"),
        (PUT, &[Frame::Flush], 13, "unexpected frame"),
        (PUT, &[Frame::Head(PUT)], 13, "unexpected frame"),
        ("/etcdserverpb.KV/Txn", &[Frame::Data(&nested)], 13, "recursion"),
        (
            "/etcdserverpb.KV/Txn",
            &[Frame::Data(b"\0\0\0\0\x04\x0a\x02\x08\x09")],
            13,
            "CompareResult 9",
        ),
        (
            "/etcdserverpb.KV/100%\u{e4}",
            &[],
            12,
            "unknown method 100%25%C3%A4 for",
        ),
        ("/v3/kv/put", &[], 12, "unknown service"),
        ("", &[], 12, "malformed"),
    ] {
        let mut gateway = gateway();
        let received = exchange(&mut gateway, &[&[Frame::Head(head)], rest].concat());
        let (found, message) = received.status.expect(cause);
        assert!(found == code && message.contains(cause), "{cause}: {found} {message}");
        assert!(received.is_closed && received.data.is_empty());
        assert_eq!(gateway.store().unwrap().revision(), 1);
    }
}

fn put_megabyte(gateway: &mut Gateway) {
    let put = Request::Put(PutRequest {
        key: b"k".into(),
        value: vec![0; 1 << 20],
        ..PutRequest::default()
    });
    let (link, body) = (gateway.accept(), put.to_json());
    let request = format!(
        "POST /v3/kv/put HTTP/1.1\r\nContent-Length: {}\r\n\r\n{body}",
        body.len()
    );
    gateway.received(link, request.as_bytes(), 0);
}

#[test]
fn a_watch_stream_waits_for_each_flush() {
    let config = Config {
        max_batch_revisions: 1,
        ..Config::default()
    };
    let mut gateway = Gateway::of_store(Store::new(config), "");
    let call = gateway.accept();
    gateway.received(
        call,
        &encoded(&[Frame::Head(WATCH), Frame::Data(WATCH_K), Frame::End]),
        0,
    );
    (0..3).for_each(|_| put_megabyte(&mut gateway));
    for expected in [1, 1, 1, 0] {
        let received = receive(&mut gateway, call);
        assert_eq!(
            (received.data.len() >> 20, received.flushes, received.status),
            (expected, expected, None)
        );
        gateway.received(call, &encoded(&[Frame::Flush]), 0);
    }
}

#[test]
fn a_proxy_ends_a_stream_that_is_far_behind_with_a_status_that_clients_retry() {
    let mut gateway = Gateway::of_proxy(Proxy::new(proxy::Config::new(1)));
    let call = gateway.accept();
    gateway.received(call, &encoded(&[Frame::Head(WATCH), Frame::Data(WATCH_K)]), 0);
    let Some(Output::Connect { link, .. }) = gateway.poll() else {
        panic!("expected a connection")
    };
    gateway.connected(link);
    gateway.received(link, b"HTTP/1.1 200 OK\r\nContent-Length: 999999999\r\n\r\n", 0);
    gateway.received(link, br#"{"result":{"header":{"revision":"1"},"created":true}}"#, 0);
    let (value, mut size) = ("A".repeat(4 << 20), 0);
    for revision in 2.. {
        let kv = format!(r#"{{"key":"aw==","mod_revision":"{revision}","value":"{value}"}}"#);
        let line = format!(r#"{{"result":{{"header":{{"revision":"{revision}"}},"events":[{{"kv":{kv}}}]}}}}"#);
        gateway.received(link, line.as_bytes(), 0);
        let received = receive(&mut gateway, call);
        size += received.data.len();
        if let Some((code, _)) = received.status {
            return assert_eq!((code, size >> 20), (14, 66));
        }
        assert!(size < 70 << 20);
    }
}

fn grpc_client() -> HttpClient {
    HttpClient::for_grpc(ClusterClient::new(cluster::Config::new(["member"])).unwrap())
}

/// Runs a client's one call. `answer` gets each of its requests.
fn complete(client: &mut HttpClient, mut answer: impl FnMut(&mut HttpClient, HttpRequest)) -> Result<Outcome, Error> {
    loop {
        match client.poll() {
            Some(cluster::Output::Send(request)) => answer(client, request),
            Some(cluster::Output::Done { result, .. }) => return result,
            Some(_) => {}
            None => {
                let due = client.client().next_tick_ms().expect("a deadline");
                client.client_mut().tick(due);
            }
        }
    }
}

fn forward(gateway: &mut Gateway, client: &mut HttpClient, request: &HttpRequest) {
    let received = exchange(
        gateway,
        &[Frame::Head(&request.path), Frame::Data(&request.body), Frame::End],
    );
    received
        .data
        .iter()
        .for_each(|byte| client.received(request.stream, 200, &[*byte], 0));
    let (code, message) = received.status.unwrap();
    client.trailers(request.stream, &code.to_string(), &message, 0);
}

#[test]
fn a_raw_call_has_the_json_of_the_gateway() {
    let (mut gateway, mut store, mut client) = (gateway(), Store::new(Config::default()), grpc_client());
    for (path, body) in [
        ("/v3/lease/grant", r#"{"ID":7,"TTL":60}"#),
        ("/v3/lease/keepalive", r#"{"ID":7}"#),
        ("/v3beta/kv/put", r#"{"key":"aw==","value":"/wA=","lease":7}"#),
        ("/v3/lease/timetolive", r#"{"ID":7,"keys":true}"#),
        (
            "/v3/kv/txn",
            r#"{"compare":[{"key":"aw==","target":"LEASE","lease":7}],
                "success":[{"request_txn":{"success":[{"request_delete_range":{"key":"aw==","prev_kv":true}}]}}]}"#,
        ),
        ("/v3/maintenance/hashkv", "{}"),
        ("/v3/maintenance/status", ""),
        ("/v3/maintenance/alarm", r#"{"action":"DEACTIVATE","alarm":"NOSPACE"}"#),
        ("/v3/cluster/member/list", "{}"),
    ] {
        client.client_mut().call_raw(path, body.into(), 0);
        let result = complete(&mut client, |client, request| forward(&mut gateway, client, &request));
        assert_eq!(
            result,
            Ok(Outcome::Raw(store.serve(path, body.as_bytes(), 0).body)),
            "{path}"
        );
    }
    for (path, body, cause) in [
        ("/health", "", "over gRPC"),
        ("/v3/maintenance/snapshot", "", "single response"),
        ("/v3/kv/put", "{\"key\":1}", "key"),
    ] {
        client.client_mut().call_raw(path, body.into(), 0);
        let error = complete(&mut client, |client, request| {
            assert!(request.is_urgent, "only a health check may be sent");
            forward(&mut gateway, client, &request);
        });
        assert!(error.as_ref().unwrap_err().to_string().contains(cause), "{error:?}");
    }
}

#[test]
fn a_write_whose_response_is_damaged_has_an_unknown_outcome_and_is_sent_once() {
    type Damage = fn(&mut HttpClient, u64);
    let damages: [Damage; 5] = [
        |client, stream| client.trailers(stream, "0", "", 0),
        |client, stream| client.trailers(stream, "OK", "", 0),
        |client, stream| client.received(stream, 200, b"\0\0\0\0\x01\xff", 0),
        |client, stream| client.ended(stream, 502, 0),
        |client, stream| {
            client.received(stream, 200, b"\0\0\0\0\x04\x0a\x02\x18\x02", 0);
            client.ended(stream, 200, 0);
        },
    ];
    for damage in damages {
        let (mut gateway, mut client, mut puts) = (gateway(), grpc_client(), 0);
        let put = Request::Put(PutRequest {
            key: b"k".into(),
            ..PutRequest::default()
        });
        client.client_mut().call(put, &Namespace::new(b""), 0);
        let result = complete(&mut client, |client, request| match &*request.path {
            PUT => {
                puts += 1;
                damage(client, request.stream);
            }
            _ => forward(&mut gateway, client, &request),
        });
        assert_eq!((result.unwrap_err().code(), puts), ("unknown_outcome", 1));
    }
}
