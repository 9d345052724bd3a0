//! The gateway's HTTP, as RFC 9110 and RFC 9112 have it, and the proxy's addresses.
#![cfg(feature = "gateway")]

use quorate::revision::gateway::{Gateway, Output};
use quorate::revision::proxy::{self, Proxy};
use quorate::revision::{Config, Store};

const KEY: &str = r#"{"key":"YQ=="}"#;

/// Returns all that a gateway sends, with `<closed>` for the end of a connection.
fn sent(gateway: &mut Gateway) -> String {
    let text = |output| match output {
        Output::Send { bytes, .. } => String::from_utf8(bytes).unwrap(),
        Output::Close { .. } => "<closed>".into(),
        Output::Connect { .. } => panic!("unexpected connection"),
    };
    std::iter::from_fn(|| gateway.poll()).map(text).collect()
}

fn respond(line: &str, fields: &str, body: &str) -> String {
    let mut gateway = Gateway::of_store(Store::new(Config::default()), "http://store");
    let link = gateway.accept();
    let request = format!("{line}\r\n{fields}Content-Length: {}\r\n\r\n{body}", body.len());
    gateway.received(link, request.as_bytes(), 0);
    sent(&mut gateway)
}

#[test]
fn http_1_0_gets_neither_chunks_nor_100_continue() {
    let response = respond(
        "POST /v3/lease/keepalive HTTP/1.0",
        "Expect: 100-continue\r\n",
        r#"{"ID":"5"}"#,
    );
    assert!(
        response.starts_with("HTTP/1.1 200 ") && !response.contains("chunked"),
        "{response}"
    );
    assert!(
        response.ends_with("\r\n\r\n{\"result\":{\"header\":{\"revision\":\"1\"},\"ID\":\"5\"}}\n<closed>"),
        "{response}"
    );
}

#[test]
fn requests_are_framed_as_in_etcd() {
    let range = "POST /v3/kv/range HTTP/1.1";
    assert!(respond("HEAD /health HTTP/1.1", "", "").ends_with("Content-Length: 29\r\n\r\n"));
    assert!(respond(range, "Connection: TE, Close\r\n", KEY).ends_with("<closed>"));
    assert!(respond("POST http://store:2379/v3/kv/range HTTP/1.1", "", KEY).starts_with("HTTP/1.1 200 "));
    assert!(respond(range, &"X-Field: 1\r\n".repeat(700), KEY).starts_with("HTTP/1.1 200 "));
    assert!(respond(range, "Content-Length: 14\r\n", KEY).starts_with("HTTP/1.1 200 "));
    let ambiguous = respond(range, "Content-Length: 13\r\n", KEY);
    assert!(
        ambiguous.starts_with("HTTP/1.1 400 ") && ambiguous.ends_with("<closed>"),
        "{ambiguous}"
    );
}

#[test]
fn cross_origin_requests_are_allowed() {
    for (line, body) in [("OPTIONS /v3/watch HTTP/1.1", ""), ("POST /v3/kv/range HTTP/1.1", KEY)] {
        let response = respond(line, "Origin: http://page\r\n", body);
        assert!(response.starts_with("HTTP/1.1 200 ") && response.contains("Access-Control-Allow-Origin: *\r\n"));
    }
}

#[test]
fn health_probes_and_metrics_are_served() {
    for (path, end) in [
        ("livez", "\r\nok\n"),
        ("readyz?verbose", "\r\nok\n"),
        ("metrics", "etcd_server_is_leader 1\n"),
    ] {
        let response = respond(&format!("GET /{path} HTTP/1.1"), "", "");
        assert!(
            response.contains("Content-Type: text/plain") && response.ends_with(end),
            "{response}"
        );
    }
}

#[test]
fn a_proxy_addresses_its_member_and_lists_itself() {
    let members = Vec::from(["https://etcd.example:2379/prefix/".into()]);
    let mut gateway = Gateway::of_proxy_at(Proxy::new(proxy::Config::new(1)), "http://proxy", members);
    let client = gateway.accept();
    gateway.received(client, b"POST /v3/cluster/member/list HTTP/1.1\r\n\r\n", 0);
    let Some(Output::Connect { link, .. }) = gateway.poll() else {
        panic!("expected a connection")
    };
    gateway.connected(link);
    assert!(
        sent(&mut gateway).starts_with("POST /prefix/v3/cluster/member/list HTTP/1.1\r\nHost: etcd.example:2379\r\n")
    );
    let list = r#"{"members":[{"ID":"1","clientURLs":["https://etcd.example:2379"]}]}"#;
    let response = format!("HTTP/1.1 200 OK\r\nContent-Length: {}\r\n\r\n{list}", list.len());
    gateway.received(link, response.as_bytes(), 0);
    assert!(sent(&mut gateway).ends_with(r#"{"members":[{"ID":"1","clientURLs":["http://proxy"]}]}"#));
}

/// Returns a proxy for one member, and the connection on which it has passed on a client's request.
fn proxying(path: &str, body: &str) -> (Gateway, u32) {
    let mut gateway = Gateway::of_proxy_at(
        Proxy::new(proxy::Config::new(1)),
        "http://proxy",
        vec!["localhost".into()],
    );
    let client = gateway.accept();
    let request = format!("POST {path} HTTP/1.1\r\nContent-Length: {}\r\n\r\n{body}", body.len());
    gateway.received(client, request.as_bytes(), 0);
    let link = match gateway.poll() {
        Some(Output::Connect { link, .. }) => link,
        other => panic!("expected a connection, found {other:?}"),
    };
    gateway.connected(link);
    sent(&mut gateway);
    (gateway, link)
}

#[test]
fn a_proxy_waits_for_a_response_that_is_still_arriving() {
    let kv = r#"{"key":"aw==","mod_revision":"2"}"#;
    let range = format!(r#"{{"header":{{"revision":"2"}},"kvs":[{kv}]}}"#);
    let watch = format!(
        r#"{{"result":{{"header":{{"revision":"1"}},"created":true}}}}{{"result":{{"events":[{{"kv":{kv}}}]}}}} "#
    );
    for (path, request, response, unsent) in [
        ("/v3/kv/range", r#"{"key":"aw=="}"#, range, 0),
        ("/v3/watch", r#"{"create_request":{"key":"aw=="}}"#, watch, 1),
    ] {
        let (mut gateway, link) = proxying(path, request);
        let head = format!("HTTP/1.1 200 OK\r\nContent-Length: {}\r\n\r\n", response.len() + unsent);
        gateway.received(link, head.as_bytes(), 0);
        for (second, byte) in (1..).zip(response.bytes()) {
            gateway.tick(second * 1_000);
            gateway.received(link, &[byte], second * 1_000);
        }
        assert!(sent(&mut gateway).contains(kv), "{path}");
    }
}

#[test]
fn a_proxy_refuses_a_transaction_whose_response_it_could_not_read() {
    let nested = |depth| r#"{"success":[{"request_txn":"#.repeat(depth) + "{}" + &"}]}".repeat(depth);
    proxying("/v3/kv/txn", &nested(40));
    let mut gateway = Gateway::of_proxy_at(
        Proxy::new(proxy::Config::new(1)),
        "http://proxy",
        vec!["localhost".into()],
    );
    let (client, body) = (gateway.accept(), nested(41));
    let request = format!(
        "POST /v3/kv/txn HTTP/1.1\r\nContent-Length: {}\r\n\r\n{body}",
        body.len()
    );
    gateway.received(client, request.as_bytes(), 0);
    assert!(sent(&mut gateway).contains("the limit of 40 levels"));
}

#[test]
fn a_proxy_refuses_web_pages_and_other_host_names_unless_they_are_allowed() {
    for (fields, is_admitted) in [
        ("", true),
        ("Host: 127.0.0.1:2379\r\n", true),
        ("Host: [::1]:2379\r\n", true),
        ("Host: LOCALHOST\r\n", true),
        ("Host: proxy:2379\r\n", true),
        (
            "Host: named:80\r\nOrigin: https://app.example\r\nSec-Fetch-Site: cross-site\r\n",
            true,
        ),
        ("Host: rebound.example\r\n", false),
        ("Host: proxy\r\nOrigin: http://proxy\r\n", false),
        ("Origin: null\r\n", false),
        ("Origin: https://app.example.evil\r\n", false),
        ("Sec-Fetch-Site: cross-site\r\n", false),
    ] {
        let proxy = Proxy::new(proxy::Config::new(1));
        let mut gateway = Gateway::of_proxy_at(proxy, "http://proxy:2379", vec!["http://member".into()]);
        gateway.allow("https://app.example/");
        gateway.allow("named");
        let link = gateway.accept();
        let request = format!(
            "POST /v3/kv/range HTTP/1.1\r\n{fields}Content-Length: {}\r\n\r\n{KEY}",
            KEY.len()
        );
        gateway.received(link, request.as_bytes(), 0);
        if is_admitted {
            assert!(matches!(gateway.poll(), Some(Output::Connect { .. })), "{fields}");
        } else {
            let response = sent(&mut gateway);
            assert!(
                response.starts_with("HTTP/1.1 403 ") && !response.contains("Access-Control"),
                "{response}"
            );
        }
    }
}
