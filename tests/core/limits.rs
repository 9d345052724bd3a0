//! Input past a limit of `docs/limits.md` is refused with an error that names the limit.

use quorate::client::{Config, UrlError};
use quorate::cluster::{Address, SlotMap};

/// Zeroed pages take no memory until they are touched.
fn over_one_gib() -> Vec<u8> {
    vec![0; (1 << 30) + 1]
}

#[test]
fn a_url_has_at_most_64_kib() {
    let url = |length: usize| format!("redis://{}", "h".repeat(length - 8));
    assert!(Config::from_url(&url(64 << 10)).is_ok());
    assert_eq!(Config::from_url(&url((64 << 10) + 1)).unwrap_err(), UrlError::TooLong);
}

#[test]
fn cluster_nodes_has_limits_on_bytes_fields_and_nodes() {
    let refusal = |text: &[u8]| {
        SlotMap::from_nodes(text, &Address::new("h", 1))
            .unwrap_err()
            .to_string()
    };
    let line = "a h:1@2 master - 0 0 1 connected";
    assert!(refusal(&over_one_gib()).contains("at most 1 GiB"));
    assert!(refusal(format!("{line}{}", " 0".repeat(70_000)).as_bytes()).contains("at most 65,536 fields"));
    // The malformed last line is not read.
    assert!(refusal((format!("{line}\n").repeat(70_000) + "x").as_bytes()).contains("the limit is 65,535"));
}

#[cfg(feature = "gateway")]
#[test]
fn a_members_response_has_at_most_one_gib() {
    use quorate::revision::cluster::{self, ClusterClient};
    use quorate::revision::gateway::{self, Gateway, HttpClient};
    use quorate::revision::{RangeRequest, Request, proxy};

    let mut client = HttpClient::new(ClusterClient::new(cluster::Config::new(["http://member"])).unwrap());
    let request = RangeRequest {
        key: "key".into(),
        ..RangeRequest::default()
    };
    client
        .client_mut()
        .call(Request::Range(request), &Default::default(), 0);
    let Some(cluster::Output::Send(sent)) = client.poll() else {
        panic!("the request was not sent")
    };
    client.received(sent.stream, 200, &over_one_gib(), 1);
    let outputs = format!("{:?}", Vec::from_iter(std::iter::from_fn(|| client.poll())));
    assert!(
        outputs.contains("Abort") && outputs.contains("limit of 1 GiB"),
        "{outputs}"
    );

    let mut proxy = Gateway::of_proxy_at(
        proxy::Proxy::new(proxy::Config::new(1)),
        "http://proxy",
        vec!["localhost".into()],
    );
    let caller = proxy.accept();
    proxy.received(
        caller,
        b"POST /v3/kv/range HTTP/1.1\r\nContent-Length: 14\r\n\r\n{\"key\":\"aw==\"}",
        0,
    );
    let Some(gateway::Output::Connect { link, .. }) = proxy.poll() else {
        panic!("the proxy did not connect")
    };
    proxy.connected(link);
    proxy.received(link, b"HTTP/1.1 200 OK\r\nContent-Length: 2000000000\r\n\r\n", 1);
    proxy.received(link, &over_one_gib(), 1);
    assert!(std::iter::from_fn(|| proxy.poll()).any(|output| output == gateway::Output::Close { link }));
}

#[cfg(feature = "gateway")]
#[test]
fn pipelined_requests_cannot_queue_responses_without_bound() {
    use quorate::revision::gateway::{Gateway, Output};
    use quorate::revision::{PutRequest, Store};

    let mut store = Store::new(Default::default());
    let put = PutRequest {
        key: "k".into(),
        value: vec![0; 8 << 20],
        ..PutRequest::default()
    };
    store.put(&put).unwrap();
    let mut gateway = Gateway::of_store(store, "http://localhost");
    let link = gateway.accept();
    gateway.received(
        link,
        &b"POST /v3/kv/range HTTP/1.1\r\nContent-Length: 14\r\n\r\n{\"key\":\"aw==\"}".repeat(40),
        0,
    );
    let outputs = Vec::from_iter(std::iter::from_fn(|| gateway.poll()));
    let [.., Output::Send { bytes, .. }, Output::Close { .. }] = &outputs[..] else {
        panic!("the connection stayed open")
    };
    let end = String::from_utf8_lossy(&bytes[bytes.len().saturating_sub(200)..]);
    assert!(end.contains("limit of 256 MiB"), "{end}");
}
