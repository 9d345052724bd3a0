//! etcd's gateway: HTTP, JSON and gRPC, from clients and from servers.

use quorate::revision::cluster::{self, ClusterClient};
use quorate::revision::gateway::grpc::Frame;
use quorate::revision::gateway::{Gateway, HttpClient, Output};
use quorate::revision::proxy::Proxy;
use quorate::revision::{Config, Profile, Request, Store, WatchResponse};

/// A server's first reply does not depend on how the bytes arrive. A proxy takes the same bytes as a member's response.
pub(crate) fn http(data: &[u8]) {
    let serve = |piece: usize| {
        let mut gateway = Gateway::of_store(Store::new(Config::default()), "http://localhost:2379");
        let link = gateway.accept();
        let mut sent = Vec::new();
        for piece in data.chunks(piece) {
            gateway.received(link, piece, 0);
            while let Some(output) = gateway.poll() {
                if let Output::Send { bytes, .. } = output {
                    sent.extend(bytes);
                }
            }
        }
        gateway.tick(10_000);
        gateway.closed(link, 10_000);
        final_status(&sent)
    };
    if let (Some(whole), Some(in_pieces)) = (serve(usize::MAX), serve(3)) {
        assert_eq!(whole, in_pieces);
    }
    for request in [
        &b"POST /v3/kv/range HTTP/1.1\r\nContent-Length: 14\r\n\r\n{\"key\":\"aw==\"}"[..],
        b"POST /v3/watch HTTP/1.1\r\nContent-Length: 33\r\n\r\n{\"create_request\":{\"key\":\"aw==\"}}",
        data,
    ] {
        proxy(request, data);
    }
}

/// Returns the status of the first response other than `100 Continue`. Returns `None` for a stream, which may start
/// before a malformed part of its request arrives.
fn final_status(sent: &[u8]) -> Option<String> {
    let sent = String::from_utf8_lossy(sent).replace("HTTP/1.1 100 Continue\r\n\r\n", "");
    let head = sent.split("\r\n\r\n").next().unwrap_or_default();
    head.contains("Content-Length").then(|| head.chars().take(12).collect())
}

fn proxy(request: &[u8], response: &[u8]) {
    let mut gateway = Gateway::of_proxy_at(
        Proxy::new(quorate::revision::proxy::Config::new(2)),
        "http://proxy",
        vec!["localhost".into(); 2],
    );
    let client = gateway.accept();
    gateway.received(client, request, 0);
    // A proxy may reconnect and resend for ever.
    for _ in 0..32 {
        match gateway.poll() {
            Some(Output::Connect { link, .. }) => gateway.connected(link),
            Some(Output::Send { link, .. }) if link != client => gateway.received(link, response, 1),
            Some(_) => {}
            None => break,
        }
    }
    gateway.tick(10_000);
    gateway.closed(client, 10_000);
}

/// Each line is a path, a space and a body. A store serves them in order; a client reads each body as a response.
pub(crate) fn json(data: &[u8]) {
    let mut store = Store::new(Config::default());
    for (second, line) in (0..).zip(data.split(|&byte| byte == b'\n')) {
        let (path, body) = line.split_at(line.iter().position(|&byte| byte == b' ').unwrap_or(0));
        let path = str::from_utf8(path).unwrap_or_default();
        store.tick(1_000 * second);
        let served = store.serve(path, body, 1_000 * second);
        if let Some(Ok(request)) = Request::from_json(path, body) {
            let _ = request.read_answer(body);
            request
                .read_answer(served.body.as_bytes())
                .expect("our own response")
                .ok();
        }
        let _ = (store.serve_watch(1, body), WatchResponse::from_json(body));
        while store.poll().is_some() {}
    }
    let restored = Store::from_snapshot(Config::default(), &store.snapshot()).expect("a store's own snapshot");
    assert_eq!(restored.state_hash(), store.state_hash());
}

/// Each part between two `###` is a method, a space and a message. A store serves them in order, and takes a message
/// that begins like gzip as compressed. A client then reads the whole input as the responses to several calls.
pub(crate) fn grpc(data: &[u8]) {
    // 3.6 has its own reading of an empty range end.
    for profile in [Profile::Latest, Profile::V3_6] {
        serve_grpc(data, profile);
    }
    for path in ["/v3/kv/txn", "/v3/cluster/member/list", "/v3/election/leader"] {
        let client = ClusterClient::with_pools(cluster::Config::new(["a"]), cluster::Protocol::Grpc);
        let mut client = HttpClient::new(client.expect("valid settings"));
        client.client_mut().call_raw(path, Vec::new(), 0);
        for _ in 0..8 {
            if let Some(cluster::Output::Send(request)) = client.poll() {
                client.received(request.stream, 200, &with_prefix(data), 0);
                client.trailers(request.stream, "0", "", 0);
            }
        }
    }
}

fn serve_grpc(data: &[u8], profile: Profile) {
    let config = Config {
        profile,
        ..Config::default()
    };
    let mut gateway = Gateway::of_store(Store::new(config.clone()), "http://localhost:2379");
    let mut rest = data;
    while !rest.is_empty() {
        let end = rest.windows(3).position(|bytes| bytes == b"###").unwrap_or(rest.len());
        let (method, message) = rest[..end].split_at(rest[..end].iter().position(|&byte| byte == b' ').unwrap_or(0));
        let (call, mut bytes) = (gateway.accept(), Vec::new());
        Frame::Head(&format!("{}\ngrpc-encoding: gzip", String::from_utf8_lossy(method))).encode(&mut bytes);
        Frame::Data(&with_prefix(message.get(1..).unwrap_or_default())).encode(&mut bytes);
        gateway.received(call, &bytes, 0);
        gateway.received(call, message, 0);
        while gateway.poll().is_some() {}
        rest = rest.get(end + 3..).unwrap_or_default();
    }
    let store = gateway.store().expect("the gateway of a store");
    let restored = Store::from_snapshot(config, &store.snapshot()).expect("a store's own snapshot");
    assert_eq!(restored.state_hash(), store.state_hash());
}

fn with_prefix(message: &[u8]) -> Vec<u8> {
    let is_compressed = u8::from(message.starts_with(b"\x1f\x8b"));
    [&[is_compressed][..], &(message.len() as u32).to_be_bytes(), message].concat()
}
