//! URLs, address maps, credential providers, maintenance notices, chosen nodes and scripts, against scripted servers.

use std::assert_matches;

use quorate::client::{Channels, Client, Config, Error, EventKind, Level, Nodes, script_hash};

use crate::client_guarantees::{LOADING, close_all, connected, net, only_error, results, server};
use crate::client_servers::{Net, OK, cluster, sentinel};

fn addresses(net: &Net) -> Vec<&str> {
    net.endpoints.iter().map(|(address, ..)| address.as_str()).collect()
}

// ---- URLs

#[test]
fn the_urls_of_other_clients_mean_the_same() {
    for (theirs, ours) in [
        (
            "redis://h?socket_timeout=2.5&socket_connect_timeout=1",
            "redis://h?timeout_ms=2500&connect_timeout_ms=1000",
        ),
        (
            "redis://h?socket_timeout=.0001&health_check_interval=30",
            "redis://h?timeout_ms=1&health_check_ms=30000",
        ),
        (
            "redis://h?socket_timeout=2&timeout_ms=2000",
            "redis://h?timeout_ms=2000",
        ),
        (
            "redis://h?commandTimeout=7&connectTimeout=8&keepAlive=9",
            "redis://h?timeout_ms=7&connect_timeout_ms=8&keepalive_ms=9",
        ),
        (
            "redis://h?socket_keepalive=False&connectionName=n",
            "redis://h?keepalive_ms=0&client_name=n",
        ),
        (
            "redis://h?protocol=3&family=0&lazyConnect=true&socket_keepalive=True",
            "redis://h",
        ),
        (
            "rediss://h?ssl_cert_reqs=required&ssl_check_hostname=true",
            "rediss://h",
        ),
        ("redis://h?username=u&password=a+b%2B", "redis://u:a%20b+@h"),
        ("redis+socket:///run/r.sock?virtual_host=2", "unix:///run/r.sock?db=2"),
        ("/run/r.sock", "redis+unix:///run/r.sock"),
    ] {
        assert_eq!(
            Config::from_url(theirs),
            Ok(Config::from_url(ours).unwrap()),
            "{theirs}"
        );
    }
}

#[test]
fn an_option_that_cannot_work_is_refused_by_its_name() {
    for url in [
        "rediss://h?ssl_cert_reqs=none",
        "rediss://h?ssl_ca_certs=/etc/ca.pem",
        "rediss://h?ssl_check_hostname=false",
        "redis://h?ssl_cert_reqs=required",
        "redis://h?family=6",
        "redis://h?protocol=4",
        "redis://h?cache_mb=1&protocol=2",
        "redis://h?max_connections=0",
        "redis://h?decode_responses=True",
        "redis://h?enableOfflineQueue=true&fail_fast=1",
        "redis://h?keyPrefix=app:&key_prefix=other:",
        "redis://h?socket_timeout=0",
        "redis://h?socket_timeout=1e3",
        "redis://h?socket_timeout=-1",
        "redis://:a@h?password=b",
        "redis://h?refresh_ms=1000",
        "redis://h?max_redirects=3",
        "redis-cluster://h?max_redirects=99999999999",
        "redis://h?sentinel_tls=1",
        "redis://h?backoff_ms=0",
        "redis://h?backoff_ms=5000",
        "redis://h?max_waiting_mb=0",
        "redis://h?retry_writes=perhaps",
        "redis://h?maintenance_notices=fqdn",
        "redis-sentinel://h?master=m&maintenance_notices=1",
        "redis://h?address_map=a",
        "redis://h?address_map=a=*",
        "redis://h?address_map=a=/tmp/socket",
        "redis://h?address_map=a=b=c",
        "redis://h?address_map=a=b,a=c",
        "unix:///s?keepalive_ms=1",
    ] {
        let name = url.rsplit(['?', '&']).next().unwrap().split('=').next().unwrap();
        let message = Config::from_url(url).unwrap_err().to_string();
        assert!(message.contains(name), "{url}: {message}");
    }
    for url in ["unix://", "unix://host/path", "rediss+unix:///path"] {
        assert!(Config::from_url(url).is_err(), "{url}");
    }
    let shown = Config::from_url("redis://h?password=a&ssl_b").unwrap_err().to_string();
    assert!(!shown.contains("ssl_b"), "{shown}");
}

#[test]
fn tls_options_need_tls() {
    for (url, has_tls, has_sentinel_tls, is_ok) in [
        ("redis://h?tls_name=n", false, false, false),
        ("redis://h?tls_name=n", true, false, true),
        ("redis://h", false, true, false),
        ("unix:///s", true, false, false),
        ("redis-sentinel://h?master=m&sentinel_tls=0", false, true, false),
        (
            "rediss-sentinel://h?master=m&sentinel_tls=0&sentinel_tls_name=n",
            false,
            false,
            false,
        ),
        ("redis-sentinel://h?master=m&sentinel_tls_name=n", false, true, true),
    ] {
        let config = Config::from_url(url).unwrap().with_tls(has_tls, has_sentinel_tls);
        assert_eq!(config.is_ok(), is_ok, "{url}");
    }
}

#[test]
fn the_limits_in_a_url_apply() {
    let mut net = connected("redis://a:1?max_depth=1&max_waiting_mb=1");
    net.submit("GET a");
    assert_eq!(
        results(net.settle(&mut |_, _| Some("*1\r\n*1\r\n:1\r\n".into()))),
        ["protocol_error"]
    );
    net.submit(&format!("SET a {}", "x".repeat(1 << 20)));
    assert_matches!(net.client.submit(&["PING"], 0), Err(Error::Full(_)));

    for url in ["redis://a:1", "redis-cluster://a:1"] {
        let mut net = connected(&format!("{url}?backoff_ms=4000&max_backoff_ms=4000"));
        net.submit("GET bar");
        net.wait(1_999, &mut server(|_, _| Some(LOADING.into())));
        assert_eq!(
            net.asked.iter().filter(|asked| asked.ends_with("GET bar")).count(),
            1,
            "{url}"
        );
    }

    let mut net = connected("redis-cluster://a:1?max_redirects=2");
    net.submit("GET bar");
    net.wait(9_000, &mut server(|_, _| Some("-ASK 5061 b:1\r\n".into())));
    assert_eq!(net.asked.iter().filter(|asked| asked.ends_with("GET bar")).count(), 3);
}

#[test]
fn a_slow_sentinel_is_used_if_its_timeout_allows() {
    for (query, moves_on) in [("", true), ("&sentinel_timeout_ms=2000", false)] {
        let mut net = net(&format!("redis-sentinel://s1,s2?master=orders{query}"));
        net.submit("GET a");
        net.wait(900, &mut |_, command| command.is_empty().then(String::new));
        let lookups = net
            .asked
            .iter()
            .filter(|asked| asked.starts_with("s1:26379: SENTINEL GET"));
        assert_eq!(lookups.count() > 1, moves_on);
    }
}

#[test]
fn protocol_2_sends_no_hello() {
    let mut net = net("redis://:p@a:1?protocol=2");
    net.shows_handshakes = true;
    net.submit("GET a");
    net.settle(&mut cluster);
    assert_eq!(net.asked, ["a:1: AUTH p", "a:1: GET a"]);
}

// ---- checks while idle

#[test]
fn a_health_check_finds_a_dead_idle_connection() {
    for url in ["redis://a:1", "redis-cluster://a:1"] {
        let mut net = connected(&format!("{url}?health_check_ms=1000"));
        assert_eq!(net.wait(3_500, &mut cluster), []);
        assert_eq!(net.asked, ["a:1: PING"; 3]);
        net.wait(11_000, &mut |_, _| None);
        assert!(net.links.is_empty(), "{url}");
    }
}

#[test]
fn a_cluster_can_fetch_its_map_periodically() {
    for (query, fetches) in [("", 0), ("?refresh_ms=2000", 3)] {
        let mut net = connected(&format!("redis-cluster://a:1{query}"));
        net.wait(7_000, &mut cluster);
        assert_eq!(net.asked.len(), fetches, "{:?}", net.asked);
    }
}

// ---- endpoints

#[test]
fn only_a_configured_path_is_a_unix_socket() {
    let mut net = connected("unix://:p@/run/my%20redis.sock?db=1");
    net.client.submit_to("/run/my redis.sock", &["PING"], 0).unwrap();
    net.settle(&mut cluster);
    assert_eq!(addresses(&net), ["/run/my redis.sock"; 2]);
    assert!(net.endpoints.iter().all(|(.., options)| options.is_unix));
    assert_eq!(
        net.client.submit_to("/run/other.sock", &["PING"], 0),
        Err(Error::InvalidNode)
    );

    let mut net = self::net("redis-sentinel://s?master=orders");
    net.submit("GET a");
    net.wait(500, &mut |address, command| {
        sentinel(address, command, "/run/other.sock:0")
    });
    assert!(net.endpoints.iter().all(|(.., options)| !options.is_unix));
}

#[test]
fn the_closest_entry_of_the_address_map_applies() {
    for (map, expected) in [
        ("b:1=x:7,b=y,*=z", ["z:1", "x:7"]),
        ("*=z,B=y:9,*:1=w", ["w:1", "y:9"]),
        ("b:2=x,b=[::1]", ["a:1", "[::1]:1"]),
    ] {
        let mut net = connected(&format!("rediss-cluster://a:1?address_map={map}"));
        net.submit("GET foo");
        net.settle(&mut cluster);
        assert_eq!(addresses(&net), expected);
        assert!(expected[1].contains(&net.endpoints[1].2.tls_name));
    }
}

#[test]
fn sentinels_have_their_own_tls_settings() {
    let url = "rediss-sentinel://s?master=orders&sentinel_tls=0&tls_name=db&address_map=m=public";
    let mut net = net(url);
    net.submit("GET a");
    let mut answer = |address: &str, command: &str| sentinel(&address.replace("public", "m"), command, "m:1");
    assert_eq!(results(net.settle(&mut answer)), ["OK"]);
    for (address, tls, options) in &net.endpoints {
        let expected = match options.is_sentinel {
            true => ("s:26379", false, "s"),
            false => ("public:1", true, "db"),
        };
        assert_eq!((address.as_str(), *tls, options.tls_name.as_str()), expected);
    }
}

// ---- the credential provider

fn with_provider(url: &str) -> Net {
    let mut net = net(url);
    net.client = Client::with_seed(net.client.config().clone().with_credential_provider().unwrap(), 0);
    net.shows_handshakes = true;
    net
}

/// Servers that accept one password. Sentinels need none.
fn accepting(password: &'static str) -> impl FnMut(&str, &str) -> Option<String> {
    move |address, command| match command.split(' ').next() {
        Some("HELLO" | "AUTH") if !command.ends_with(password) => Some("-WRONGPASS no\r\n".into()),
        Some("HELLO") => Some("%0\r\n".into()),
        _ if address.starts_with(['s', 'm']) => sentinel(address, command, "m:1"),
        _ => cluster(address, command),
    }
}

/// Runs a command, and answers the provider's requests with `password`. Returns the result and their number.
fn run(net: &mut Net, password: &str, accepted: &'static str) -> (Vec<String>, usize) {
    net.credential_requests = 0;
    net.submit("SET bar 1");
    let (mut ended, mut answered) = (Vec::new(), 0);
    for _ in 0..10 {
        ended.extend(net.wait(100, &mut accepting(accepted)));
        if answered < net.credential_requests {
            answered += 1;
            net.client.credentials_provided(Some("app"), password, None, net.now);
        }
    }
    (results(ended), answered)
}

const DEPLOYMENTS: [&str; 3] = ["redis://a:1", "redis-cluster://a:1", "redis-sentinel://s?master=orders"];

#[test]
fn the_provider_is_asked_at_first_and_after_a_refusal() {
    for url in DEPLOYMENTS {
        let mut net = with_provider(url);
        assert_eq!(run(&mut net, "one", "one"), (vec!["OK".into()], 1), "{url}");
        close_all(&mut net);
        assert_eq!(run(&mut net, "one", "one"), (vec!["OK".into()], 0), "{url}");
        close_all(&mut net);
        assert_eq!(run(&mut net, "two", "two"), (vec!["OK".into()], 1), "{url}");
        assert!(
            !net.asked
                .iter()
                .any(|asked| asked.starts_with("s:") && asked.contains("AUTH"))
        );
    }
}

#[test]
fn a_fresh_answer_that_is_refused_fails_the_command() {
    for url in &DEPLOYMENTS[..2] {
        let mut net = with_provider(url);
        assert_eq!(run(&mut net, "wrong", "right").0, ["refused"], "{url}");
        assert_eq!(run(&mut net, "right", "right").0, ["OK"], "{url}");
    }
}

#[test]
fn a_session_survives_outdated_credentials() {
    let mut net = with_provider("redis://a:1");
    run(&mut net, "one", "one");
    let session = net.client.session();
    net.client.submit_in(session, &["WATCH", "a"], net.now).unwrap();
    assert_eq!(net.settle(&mut accepting("two")), []);
    net.client.credentials_provided(None, "two", None, net.now);
    assert_eq!(results(net.settle(&mut accepting("two"))), ["OK"]);
}

#[test]
fn credentials_are_renewed_before_they_expire() {
    let mut net = with_provider("redis://a:1");
    net.client.set_event_level(Some(Level::Warning));
    net.submit("GET a");
    net.settle(&mut accepting("one"));
    net.client.credentials_provided(None, "one", Some(100_000), 0);
    net.wait(79_999, &mut accepting("one"));
    assert_eq!(net.credential_requests, 1);
    // The provider hangs, then fails, then answers.
    net.wait(5_001, &mut accepting("one"));
    assert_eq!(net.credential_requests, 3);
    net.client.credentials_failed("vault is sealed", net.now);
    net.wait(1_000, &mut accepting("one"));
    assert_eq!(
        (net.credential_requests, net.events[0].kind),
        (4, EventKind::CredentialsFailed)
    );
    net.client.credentials_provided(None, "two", Some(100_000), net.now);
    net.settle(&mut accepting("two"));
    assert_eq!(
        (net.asked.last().unwrap().as_str(), net.endpoints.len()),
        ("a:1: AUTH two", 1)
    );

    close_all(&mut net);
    net.settle(&mut accepting("two"));
    assert_eq!(
        net.client.next_tick_ms(),
        None,
        "a client without connections renews nothing"
    );
}

#[test]
fn errors_name_a_provider_that_fails_or_hangs() {
    for url in DEPLOYMENTS {
        for fails in [true, false] {
            let mut net = with_provider(url);
            net.submit("GET a");
            let mut ended = Vec::new();
            for _ in 0..70 {
                ended.extend(net.wait(100, &mut accepting("one")));
                if fails && std::mem::take(&mut net.credential_requests) > 0 {
                    net.client.credentials_failed("vault is sealed", net.now);
                }
            }
            let message = only_error(ended).to_string();
            assert!(message.contains("credential provider"), "{url}: {message}");
            assert_eq!(message.contains("vault is sealed"), fails, "{url}: {message}");
        }
    }
    assert!(
        Config::from_url("redis://:p@h")
            .unwrap()
            .with_credential_provider()
            .is_err()
    );
}

// ---- maintenance notices

#[test]
fn a_server_without_maintenance_notices_refuses_them() {
    let mut net = net("redis://a:1?maintenance_notices=external-ip");
    net.shows_handshakes = true;
    net.submit("GET a");
    let error = only_error(net.settle(&mut |_, command| {
        let is_request = command == "CLIENT MAINT_NOTIFICATIONS ON moving-endpoint-type external-ip";
        Some(if is_request { "-ERR unknown subcommand\r\n" } else { OK }.into())
    }));
    assert!(
        error.code() == "refused" && error.to_string().contains("maintenance_notices"),
        "{error}"
    );
}

#[test]
fn moving_finishes_writes_on_the_old_endpoint_and_sends_new_ones_to_the_next() {
    let mut net = connected("rediss://a:1?maintenance_notices=internal-ip");
    net.client.set_event_level(Some(Level::Info));
    net.client.subscribe(Channels::Named, b"c", 0);
    let mut answer = server(|_, command| match command {
        "SUBSCRIBE c" => Some(">3\r\n+subscribe\r\n+c\r\n:1\r\n".into()),
        _ => (command != "INCR old").then(|| OK.into()),
    });
    net.submit("INCR old");
    net.settle(&mut answer);
    for link in [1, 2] {
        net.client
            .received(link, b">4\r\n+MOVING\r\n:7\r\n:15\r\n+n:2\r\n", 0)
            .unwrap();
    }
    net.submit("INCR new");
    assert_eq!(net.settle(&mut answer), []);
    net.client.received(1, b":1\r\n", 0).unwrap();
    assert_eq!(results(net.settle(&mut answer)), ["1", "OK"]);
    assert_eq!(net.asked[2..], ["n:2: SUBSCRIBE c", "n:2: INCR new"]);
    assert_eq!(net.endpoints[3].2.tls_name, "a");
    assert_eq!(net.events[0].to_string(), "a:1 moves to n:2: MOVING");
    assert_eq!(
        net.events
            .iter()
            .filter(|event| event.kind == EventKind::Maintenance)
            .count(),
        1
    );

    net.now = 15_000;
    close_all(&mut net);
    net.settle(&mut answer);
    assert_eq!(addresses(&net).last(), Some(&"a:1"), "the name has been updated by now");
}

#[test]
fn moving_without_an_endpoint_reconnects_halfway() {
    for (query, links_after) in [("?maintenance_notices=1", 0), ("", 1)] {
        let mut net = connected(&format!("redis://a:1{query}"));
        net.client
            .received(1, b">4\r\n+MOVING\r\n:7\r\n:10\r\n_\r\n", 0)
            .unwrap();
        net.wait(4_999, &mut cluster);
        assert_eq!(net.links.len(), 1);
        net.wait(1, &mut cluster);
        assert_eq!(net.links.len(), links_after);
    }
}

#[test]
fn silence_is_tolerated_during_a_maintenance_for_a_limited_time() {
    let start = ">3\r\n+FAILING_OVER\r\n:1\r\n:2\r\n";
    for (notices, replaced_at) in [
        (start.to_owned(), 22_000),
        (format!("{start}>2\r\n+FAILED_OVER\r\n:2\r\n"), 10_000),
    ] {
        let mut net = connected("redis://a:1?maintenance_notices=1");
        net.client.received(1, notices.as_bytes(), 0).unwrap();
        net.submit("GET a");
        assert_eq!(net.wait(replaced_at - 1, &mut |_, _| None), []);
        assert_eq!(results(net.wait(1, &mut cluster)), ["a"]);
    }
}

#[test]
fn a_notice_extends_socket_timeout_but_not_timeout_ms() {
    for scheme in ["redis", "redis-cluster"] {
        for (option, ended) in [("socket_timeout=1", 0), ("timeout_ms=1000", 1)] {
            let mut net = connected(&format!("{scheme}://a:1?maintenance_notices=1&{option}"));
            net.submit("GET bar");
            net.client
                .received(1, b">3\r\n+FAILING_OVER\r\n:1\r\n:2\r\n", 0)
                .unwrap();
            assert_eq!(net.wait(3_000, &mut |_, _| None).len(), ended, "{scheme}, {option}");
        }
    }
}

#[test]
fn smigrated_fetches_the_slot_map() {
    let mut net = connected("redis-cluster://a:1?maintenance_notices=1");
    net.client.received(1, b">3\r\n+SMIGRATED\r\n:1\r\n*0\r\n", 0).unwrap();
    net.wait(1_000, &mut cluster);
    assert_matches!(&net.asked[..], [one] if one.ends_with("CLUSTER SLOTS"), "{:?}", net.asked);
}

// ---- chosen nodes

#[test]
fn the_nodes_of_each_deployment_are_listed() {
    let role = "*3\r\n+master\r\n:0\r\n*1\r\n*3\r\n+r\r\n+2\r\n+0\r\n";
    for (url, primaries, replicas) in [
        (DEPLOYMENTS[0], &["a:1"][..], &["r:2"][..]),
        (DEPLOYMENTS[1], &["a:1", "b:1"], &[]),
        (DEPLOYMENTS[2], &["m:1"], &["r:2"]),
    ] {
        let all = [primaries, replicas].concat();
        for (nodes, expected) in [
            (Nodes::Primaries, primaries),
            (Nodes::Replicas, replicas),
            (Nodes::All, &all),
        ] {
            let mut net = net(url);
            net.client.submit_nodes(nodes, 0).unwrap();
            let ended = net.settle(&mut |address, command| match command {
                "ROLE" => Some(role.into()),
                _ => accepting("")(address, command),
            });
            let reply = ended[0].1.as_ref().unwrap();
            let listed: Vec<&str> = reply.split('"').skip(1).step_by(2).collect();
            assert_eq!(listed, expected, "{url} {nodes:?}");
        }
    }
}

#[test]
fn a_chosen_node_gives_its_own_reply() {
    for url in DEPLOYMENTS {
        for reply in [LOADING, "-MOVED 5061 a:1\r\n", "-READONLY no\r\n", OK] {
            let mut net = net(url);
            net.client.submit_to("r:2", &["SET", "bar", "1"], 0).unwrap();
            let ended = results(net.wait(20_000, &mut |_, _| Some(reply.into())));
            assert!(ended[0].contains(reply[1..].trim()), "{ended:?}");
            net.asked.retain(|asked| asked.contains("SET"));
            assert_eq!(net.asked, ["r:2: SET bar 1"]);
            assert!(net.links.values().all(|address| address != "r:2"));
        }
    }
}

#[test]
fn a_command_for_a_chosen_node_never_goes_elsewhere() {
    let mut net = connected("redis://a:1");
    net.client.submit_to("r:2", &["INFO"], 0).unwrap();
    assert_eq!(results(net.settle(&mut |_, _| None)), ["unreachable"]);

    for argv in [["INCR", "a"], ["GET", "a"]] {
        net.client.submit_to("r:2", &argv, 0).unwrap();
    }
    assert_eq!(results(net.wait(60_000, &mut server(|_, _| None))), ["timed_out"; 2]);
    assert!(
        net.asked.iter().all(|asked| asked.starts_with("r:2")),
        "{:?}",
        net.asked
    );

    assert_eq!(
        net.client.submit_to("r:2", &["BLPOP", "a", "0"], 0),
        Err(Error::BlocksNode("BLPOP".into()))
    );
    for node in ["r", ":1", "r:0", "redis://r:1"] {
        assert_eq!(net.client.submit_to(node, &["PING"], 0), Err(Error::InvalidNode));
    }
}

// ---- scripts

const NO_SCRIPT: &str = "-NOSCRIPT No matching script. Please use EVAL.\r\n";

#[test]
fn a_script_is_sent_only_to_a_server_that_lacks_it() {
    let hash = script_hash(b"source");
    for url in &DEPLOYMENTS[..2] {
        for suffix in ["", "_RO"] {
            for (reply, sends) in [(NO_SCRIPT, 2), (OK, 1), ("-NOSCRIPT from the script\r\n", 1)] {
                let mut net = connected(url);
                let eval = format!("EVAL{suffix}");
                let request = net.client.submit_script(&[&eval, "source", "1", "bar"], 0).unwrap();
                let ended = net.settle(&mut server(|_, _| Some(reply.into())));
                assert_matches!(&ended[..], [(done, Ok(_))] if *done == request);
                let expected = [
                    format!("a:1: EVALSHA{suffix} {hash} 1 bar"),
                    format!("a:1: {eval} source 1 bar"),
                ];
                assert_eq!(net.asked, expected[..sends]);
            }
        }
    }
    for argv in [&["GET", "a"][..], &["EVAL"]] {
        assert_eq!(net("redis://a").client.submit_script(argv, 0), Err(Error::NotAScript));
    }
}

#[test]
fn a_resent_script_keeps_its_deadline_and_can_be_cancelled() {
    for url in &DEPLOYMENTS[..2] {
        for cancels_at in [None, Some(0), Some(1)] {
            let mut net = connected(&format!("{url}?timeout_ms=1000"));
            let request = net.client.submit_script(&["EVAL", "source", "1", "bar"], 0).unwrap();
            net.wait(900, &mut |_, _| None);
            for step in 0..2 {
                if cancels_at == Some(step) {
                    net.client.cancel(request, net.now).unwrap();
                }
                if step == 0 {
                    net.client.received(1, NO_SCRIPT.as_bytes(), net.now).unwrap();
                    assert_eq!(net.settle(&mut |_, _| None), []);
                }
            }
            assert_eq!(net.asked.len(), if cancels_at == Some(0) { 1 } else { 2 });
            let ended = net.wait(100, &mut |_, _| None);
            assert_eq!(
                cancels_at.is_none(),
                !ended.is_empty() && only_error(ended).may_be_done()
            );
        }
    }
}

// ---- failures of a part

#[test]
fn a_refused_renewal_keeps_the_connection_unless_it_names_another_user() {
    for (user, connections) in [("app", 1), ("other", 2)] {
        let mut net = with_provider("redis://a:1");
        net.client.set_event_level(Some(Level::Warning));
        run(&mut net, "one", "one");
        net.client
            .credentials_provided(Some(user), "two", Some(60_000), net.now);
        net.wait(1_000, &mut accepting("one"));
        assert!(net.events[0].to_string().contains("WRONGPASS"), "{:?}", net.events);
        if user == "app" {
            assert_eq!(net.credential_requests, 2);
            net.asked.clear();
            net.client
                .credentials_provided(Some(user), "two", Some(60_000), net.now);
            net.settle(&mut accepting("two"));
            assert_eq!(net.asked, ["a:1: AUTH app two"]);
        }
        assert_eq!(run(&mut net, "two", "two").0, ["OK"]);
        assert_eq!(net.endpoints.len(), connections);
    }
}

/// A cluster in which one node accepts connections and answers nothing.
fn hanging(node: &'static str) -> impl FnMut(&str, &str) -> Option<String> {
    move |address, command| cluster(address, command).filter(|_| address != node || command.is_empty())
}

#[test]
fn nodes_are_listed_while_one_hangs() {
    for node in ["a:1", "b:1"] {
        let mut net = connected("redis-cluster://a:1?timeout_ms=2500");
        for _ in 0..4 {
            net.client.submit_nodes(Nodes::All, net.now).unwrap();
            assert_eq!(results(net.wait(2_500, &mut hanging(node))), [r#"["a:1", "b:1"]"#]);
        }
    }
}

#[test]
fn a_timeout_in_a_cluster_fetches_the_map() {
    let mut net = connected("redis-cluster://a:1?timeout_ms=1000");
    net.submit("GET bar");
    assert_eq!(results(net.wait(3_000, &mut hanging("a:1"))), ["timed_out"]);
    assert!(net.asked.contains(&"b:1: CLUSTER SLOTS".into()), "{:?}", net.asked);
}

#[test]
fn a_timeout_names_the_provider_that_it_waited_for() {
    for was_connected in [false, true] {
        let mut net = with_provider("redis://a:1?timeout_ms=1000");
        let config = net.client.config().clone();
        net.client = Client::with_seed(config, 0);
        if was_connected {
            run(&mut net, "one", "one");
            close_all(&mut net);
        }
        net.submit("GET a");
        let message = only_error(net.wait(1_000, &mut accepting("two"))).to_string();
        assert!(
            message.ends_with("nothing was sent: no answer from the credential provider yet"),
            "{message}"
        );
    }
}

#[test]
fn the_end_of_a_maintenance_restores_socket_timeout() {
    for scheme in ["redis", "redis-cluster"] {
        let mut net = connected(&format!("{scheme}://a:1?maintenance_notices=1&socket_timeout=1"));
        net.submit("GET bar");
        for (notice, wait) in [
            (">3\r\n+MIGRATING\r\n:1\r\n:2\r\n", 3_000),
            (">2\r\n+MIGRATED\r\n:2\r\n", 999),
        ] {
            net.client.received(1, notice.as_bytes(), net.now).unwrap();
            assert_eq!(net.wait(wait, &mut |_, _| None), [], "{scheme}");
        }
        assert_eq!(results(net.wait(1, &mut |_, _| None)), ["timed_out"], "{scheme}");
    }
}
