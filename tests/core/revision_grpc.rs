//! gRPC calls on a gateway, and the client that makes them. `tests/live/python/test_etcd_grpc.py` compares with etcd.

use std::assert_matches;
use std::io::Write;

use flate2::{Compression, GzBuilder};
use quorate::revision::cluster::{self, ClusterClient, Error, Outcome};
use quorate::revision::gateway::grpc::{Frame, FrameDecoder};
use quorate::revision::gateway::{Front, FrontOutput, Gateway, HttpClient, HttpRequest, Output};
use quorate::revision::{Config, Namespace, PutRequest, RangeRequest, Reply, Request, Store, WatchResponse};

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
fn a_response_of_any_size_is_sent_whole() {
    let mut gateway = gateway();
    (0..70).for_each(|_| put_megabyte(&mut gateway));
    let from_the_start_in_fragments = b"\0\0\0\0\x09\x0a\x07\x0a\x01k\x18\x01\x40\x01";
    let received = exchange(
        &mut gateway,
        &[Frame::Head(WATCH), Frame::Data(from_the_start_in_fragments)],
    );
    assert_eq!((received.data.len() >> 20, received.status), (70, None));
}

#[test]
fn a_stream_that_cannot_pause_ends_with_a_status_that_clients_retry() {
    let mut front = Front::default();
    front.received(&encoded(&[Frame::Head(WATCH), Frame::Data(WATCH_K)]));
    let Some(FrontOutput::Ask { stream, .. }) = front.poll() else {
        panic!("expected a watch")
    };
    let refusal = WatchResponse {
        cancel_reason: "x".repeat(1 << 20),
        ..WatchResponse::default()
    };
    (0..70).for_each(|_| front.reply(stream, Reply::News(refusal.clone()), 0));
    let sent = Vec::from_iter(std::iter::from_fn(|| front.poll()).filter_map(|output| match output {
        FrontOutput::Send(bytes) => Some(bytes),
        _ => None,
    }));
    let mut frames = FrameDecoder::default();
    frames.feed(&sent[64]);
    assert_matches!(frames.poll(), Some(Frame::Status { code: 14, .. }));
    assert_eq!(sent.len(), 65);
}

fn gzip(header: GzBuilder, bytes: &[u8]) -> Vec<u8> {
    let mut encoder = header.write(Vec::new(), Compression::fast());
    encoder.write_all(bytes).unwrap();
    encoder.finish().unwrap()
}

/// Sends a put as a compressed message. Returns the status code, and the size of the stored value.
fn put_compressed(message: &[u8]) -> (u8, Option<usize>) {
    let (mut gateway, head) = (gateway(), format!("{PUT}\ngrpc-encoding: gzip"));
    let data = [&[1][..], &(message.len() as u32).to_be_bytes(), message].concat();
    let received = exchange(&mut gateway, &[Frame::Head(&head), Frame::Data(&data)]);
    let read = RangeRequest {
        key: b"k".into(),
        ..RangeRequest::default()
    };
    let found = gateway.store().unwrap().range(&read).unwrap().kvs;
    (received.status.unwrap().0, found.first().map(|kv| kv.value.len()))
}

#[test]
fn gzip_may_have_optional_fields_and_several_members_but_no_damage() {
    let put = [&b"\x0a\x01k\x12\x80\x80\x40"[..], &vec![7; 1 << 20]].concat();
    let named = || GzBuilder::new().extra([1, 2, 0, 0]).filename("put").comment("a put");
    for cut in [0, 1, 1 << 10, 5_000, put.len()] {
        let members = [gzip(named(), &put[..cut]), gzip(GzBuilder::new(), &put[cut..])].concat();
        assert_eq!(put_compressed(&members), (0, Some(1 << 20)), "{cut}");
    }

    let whole = gzip(named(), b"\x0a\x01k");
    assert_eq!(put_compressed(&whole), (0, Some(0)));
    for length in 0..whole.len() {
        assert_eq!(put_compressed(&whole[..length]), (13, None), "{length}");
    }
    for index in (0..3).chain(whole.len() - 8..whole.len()) {
        let mut damaged = whole.clone();
        damaged[index] ^= 1;
        assert_eq!(put_compressed(&damaged), (13, None), "{index}");
    }
    assert_eq!(put_compressed(&[&whole[..], b"rest"].concat()), (13, None));

    // The CRC-32 of this header ends in c990.
    let plain = gzip(GzBuilder::new(), b"\x0a\x01k");
    for (checksum, code) in [(0xc990_u16, 0), (0xc991, 13)] {
        let checked = [
            b"\x1f\x8b\x08\x02\0\0\0\0\0\xff",
            &checksum.to_le_bytes()[..],
            &plain[10..],
        ]
        .concat();
        assert_eq!(put_compressed(&checked).0, code);
    }
}

#[test]
fn the_size_limit_applies_after_decompression() {
    let megabyte = gzip(GzBuilder::new(), &vec![0; 1 << 20]);
    assert_eq!(put_compressed(&megabyte.repeat(200)), (8, None));
    // Zeros are no valid message, so this one was within the limit.
    assert_eq!(put_compressed(&megabyte.repeat(2)), (13, None));
}

fn grpc_client() -> HttpClient {
    HttpClient::new(ClusterClient::with_pools(cluster::Config::new(["member"]), cluster::Protocol::Grpc).unwrap())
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
