//! Endpoints, the first contact, bursts, releases, workers, logins and events.

use quorate::revision::client::{IdError, Observer, SnowflakeConfig, Worker};
use quorate::revision::cluster::{ClusterClient, Config, Outcome};
use quorate::revision::gateway::{HttpClient, HttpFailure};
use quorate::revision::{
    Compare, CompareTarget, LeaseGrantRequest, LeaseRevokeRequest, PutRequest, Request, RequestOp, TxnRequest,
};

use super::{LOGIN, PUT, Reaction, Rig, get, lock, put, tracker, with_login};

const UNIX_MS: u64 = 1_800_000_000_000;

#[test]
fn endpoints_get_their_port_and_the_name_for_tls() {
    for (url, tls_name, parsed, certified, sent) in [
        ("http://Etcd", None, "http://etcd:2379", None, None),
        ("http://etcd:80/prefix/", None, "http://etcd:80/prefix", None, None),
        ("HTTPS://etcd:", None, "https://etcd:2379", Some("etcd"), Some("etcd")),
        ("https://[::1]:1", None, "https://[::1]:1", Some("::1"), None),
        (
            "https://10.0.0.1",
            Some("etcd"),
            "https://10.0.0.1:2379",
            Some("etcd"),
            Some("etcd"),
        ),
        (
            "https://etcd",
            Some("10.0.0.1"),
            "https://etcd:2379",
            Some("10.0.0.1"),
            None,
        ),
    ] {
        let mut config = Config::new([url]);
        config.tls_name = tls_name.map(Into::into);
        let endpoint = config.parse_endpoints(false).unwrap().remove(0);
        assert_eq!(endpoint.to_string(), parsed);
        assert_eq!(
            (endpoint.tls_name.as_deref(), endpoint.server_name()),
            (certified, sent)
        );
    }
}

#[test]
fn invalid_endpoints_are_refused_without_their_password() {
    let refused: [(&[&str], bool); 9] = [
        (&["http://a"], true),
        (&["https://a", "HTTP://b"], false),
        (&["a:2379"], false),
        (&["http://a:2379,http://b:2379"], false),
        (&["http://a:65536"], false),
        (&["http://"], false),
        (&["http://a/\r\n"], false),
        (&["http://app:s3cret@a"], false),
        (&["http://a?password=s3cret"], false),
    ];
    for (urls, has_tls_settings) in refused {
        let error = Config::new(urls.iter().copied())
            .parse_endpoints(has_tls_settings)
            .unwrap_err();
        assert!(error.code() == "invalid_argument" && !format!("{error:?}").contains("s3cret"));
    }
    assert!(ClusterClient::new(Config::new(["https://a", "http://b"])).is_err());
}

#[test]
fn a_client_that_has_never_connected_fails_its_locks_and_watches() {
    for (reaction, cause, wait_ms) in [
        (Reaction::Fail(HttpFailure::NotSent), "broken", 3_000),
        (Reaction::Ignore, "no response", 10_000),
    ] {
        let mut rig = Rig::new(move |_| reaction);
        let ids = [rig.start(lock()), rig.start(tracker())];
        rig.run(wait_ms);
        for id in ids {
            let error = rig.events(id).unwrap_err();
            assert!(
                error.code() == "unreachable" && error.to_string().contains(&format!("c: {cause}")),
                "{error}"
            );
        }
        assert_eq!(rig.log().len(), 3);
        rig.react = Box::new(|_| Reaction::Serve);
        assert!(rig.call(put()).0.is_ok());
    }
}

#[test]
fn a_burst_to_a_healthy_member_has_no_unknown_outcome() {
    for (count, delay_ms, least_successes) in [
        (8_000, 100, 8_000),
        (30_000, 100, 11_000),
        (1_000, 1_500, 256),
        (1_000, 4_000, 64),
    ] {
        let mut rig = Rig::new(move |it| Reaction::Delay(if it.is_urgent { 100 } else { delay_ms }));
        (0..count).for_each(|_| _ = rig.submit(put()));
        rig.run(10_000);
        let codes = Vec::from_iter(
            rig.results
                .values()
                .filter_map(|result| Some(result.as_ref().err()?.code())),
        );
        assert!(
            codes.iter().all(|code| *code == "unreachable"),
            "{count} with {delay_ms} ms"
        );
        assert_eq!((rig.results.len(), rig.count(PUT)), (count, count - codes.len()));
        assert!(
            rig.count(PUT) >= least_successes,
            "{} with {delay_ms} ms",
            rig.count(PUT)
        );
    }
}

#[test]
fn a_release_reports_a_loss_that_no_keep_alive_has_shown() {
    let losses: [fn(&mut Rig); 4] = [
        |_| {},
        |rig| rig.now = 9_000,
        revoke_all,
        |rig| {
            _ = rig
                .store
                .serve("/v3/kv/deleterange", br#"{"key":"AA==","range_end":"AA=="}"#, 0);
        },
    ];
    for (index, lose) in losses.into_iter().enumerate() {
        let mut rig = Rig::new(|_| Reaction::Serve);
        let id = rig.start(lock());
        lose(&mut rig);
        rig.http.client_mut().cancel(id, rig.now);
        rig.settle();
        let expected = if index == 0 {
            Ok(Outcome::Stopped)
        } else {
            Err("session_expired")
        };
        assert_eq!(rig.results[&id].clone().map_err(|error| error.code()), expected);
        assert!(rig.store.lease_leases().leases.is_empty());
        let losses = rig
            .log()
            .into_iter()
            .filter(|line| line.starts_with("lost the etcd lock \"lock\""));
        assert_eq!(losses.count(), index.min(1));
    }
}

#[test]
fn a_release_whose_revocation_is_repeated_or_never_answered_is_no_loss() {
    let reactions: [Box<dyn FnMut(&_) -> _>; 2] = [
        Box::new(super::once("/v3/lease/revoke", Reaction::LoseResponse)),
        Box::new(|_| Reaction::Ignore),
    ];
    for react in reactions {
        let mut rig = Rig::new(|_| Reaction::Serve);
        let id = rig.start(lock());
        rig.react = react;
        rig.http.client_mut().cancel(id, 0);
        rig.run(10_000);
        assert_eq!(rig.results[&id], Ok(Outcome::Stopped));
    }
}

fn revoke_all(rig: &mut Rig) {
    for lease in rig.store.lease_leases().leases {
        rig.store.lease_revoke(&LeaseRevokeRequest { id: lease.id }).unwrap();
    }
}

#[test]
fn a_key_without_a_lease_fails_a_lock_and_an_observer() {
    let mut rig = Rig::new(|_| Reaction::Serve);
    rig.write("lock/1", b"");
    for id in [rig.start(lock()), rig.start(Observer::new(b"lock"))] {
        let error = rig.events(id).unwrap_err();
        assert!(error.code() == "key_without_lease" && error.to_string().contains("lock/1"));
    }
    assert!(rig.store.lease_leases().leases.is_empty());
}

fn worker(rig: &mut Rig) -> u64 {
    let mut worker = Worker::new(b"ids", 10, SnowflakeConfig::default()).unwrap();
    worker.claim(UNIX_MS + rig.now, rig.now);
    rig.start(worker)
}

/// Returns a worker's ID, or `None` if it has to wait.
fn next_id(rig: &mut Rig, worker: u64) -> Option<u64> {
    match rig.http.client_mut().generate_id(worker, UNIX_MS + rig.now, rig.now) {
        Ok(Err(IdError::Wait(_))) => None,
        result => Some(result.unwrap().unwrap()),
    }
}

#[test]
fn a_restore_that_erases_a_claim_repeats_no_id() {
    for restored_at in (2_000..3_000).step_by(70) {
        let mut old = Rig::new(|_| Reaction::Serve);
        let mut new = Rig::new(|_| Reaction::Serve);
        let (first, mut ids) = (worker(&mut old), std::collections::BTreeSet::new());
        while old.now < restored_at {
            old.run(10);
            ids.extend(next_id(&mut old, first));
        }
        assert!(ids.len() > 90);
        // The restored store gives the same number, at the same revision, to another lease.
        new.run(old.now);
        new.store
            .lease_grant(&LeaseGrantRequest { ttl: 60, id: 0 }, new.now)
            .unwrap();
        let (second, mut counts) = (worker(&mut new), [0, 0]);
        for _ in 0..400 {
            for (index, worker) in [second, first].into_iter().enumerate() {
                let (rig, other) = if index == 0 {
                    (&mut new, &mut old)
                } else {
                    (&mut old, &mut new)
                };
                rig.run(10);
                if let Some(id) = next_id(rig, worker) {
                    assert!(ids.insert(id), "restored at {restored_at}, repeated at {}", rig.now);
                    counts[index] += 1;
                }
                other.store = rig.store.clone();
            }
        }
        assert!(counts.iter().all(|count| *count > 200), "{counts:?}");
    }
}

#[test]
fn workers_that_lose_their_numbers_go_on_without_a_repeated_id() {
    let mut rig = Rig::new(|_| Reaction::Serve);
    let workers = [(); 3].map(|()| worker(&mut rig));
    let mut ids = std::collections::BTreeSet::new();
    for round in 0..600 {
        rig.run(100);
        if round % 70 == 0 {
            revoke_all(&mut rig);
        }
        for worker in workers {
            // Each gets its own number back, and so need not wait for another's reservation.
            let id = next_id(&mut rig, worker);
            assert!(id.map_or(round % 70 < 20, |id| ids.insert(id)), "round {round}");
        }
    }
    assert_eq!(rig.http.client().stats().leases_lost, 27);
}

#[test]
fn a_worker_without_a_number_waits_for_the_timeout_and_then_fails_until_etcd_is_back() {
    let mut rig = Rig::new(|_| Reaction::Serve);
    let id = worker(&mut rig);
    rig.run(1_000);
    let mut generate = |reaction, wait_ms| {
        rig.react = Box::new(move |_| reaction);
        rig.run(wait_ms);
        _ = rig.http.client_mut().generate_id(id, UNIX_MS + rig.now, rig.now);
        rig.run(0);
        let result = rig.http.client_mut().generate_id(id, UNIX_MS + rig.now, rig.now);
        result.map(|id| id.map(drop)).map_err(|error| error.code())
    };
    assert_eq!(generate(Reaction::Serve, 0), Ok(Ok(())));
    assert_eq!(generate(Reaction::Ignore, 900), Ok(Ok(())));
    assert_eq!(generate(Reaction::Ignore, 100), Ok(Err(IdError::Wait(1))));
    assert_eq!(generate(Reaction::Ignore, 9_000), Ok(Err(IdError::Wait(20))));
    assert_eq!(generate(Reaction::Ignore, 10_000), Err("unreachable"));
    assert_eq!(generate(Reaction::Serve, 10_000), Ok(Ok(())));
}

#[test]
fn a_new_password_keeps_the_token_and_a_new_user_does_not() {
    let mut rig = Rig::with(with_login, |_| Reaction::Serve);
    rig.call(put()).0.unwrap();
    for (user, logins) in [(None, 1), (Some("other"), 2)] {
        rig.http.client_mut().login(user, "new", rig.now).unwrap();
        rig.call(put()).0.unwrap();
        assert_eq!(rig.count(LOGIN), logins);
    }
    let login = rig.sent.iter().rfind(|request| request.path == LOGIN).unwrap();
    assert_eq!(login.body, br#"{"name":"other","password":"new"}"#);
    assert!(
        rig.sent
            .iter()
            .all(|it| it.headers.contains(&("Accept", "application/json".into())))
    );
    assert!(
        Rig::new(|_| Reaction::Serve)
            .http
            .client_mut()
            .login(None, "new", 0)
            .is_err()
    );
}

#[test]
fn an_outage_gets_few_events() {
    for (fault, cause) in [
        (Reaction::Fail(HttpFailure::NotSent), "broken"),
        (Reaction::Ignore, "no response"),
    ] {
        let mut rig = Rig::new(|_| Reaction::Serve);
        rig.start(tracker());
        assert_eq!(rig.log(), ["connected to the etcd member a"]);
        rig.react = Box::new(move |it| if it.member == 0 { fault } else { Reaction::Serve });
        rig.run(60_000);
        assert_eq!(
            rig.log(),
            [
                &format!("lost the etcd member a: {cause}"),
                "changed to the etcd member b"
            ]
        );
        rig.react = Box::new(move |_| fault);
        rig.run(600_000);
        assert_eq!(rig.log().len(), 2, "one for b, and one for c");
        rig.react = Box::new(move |it| if it.member == 1 { Reaction::Serve } else { fault });
        rig.run(20_000);
        assert_eq!(rig.log(), ["connected to the etcd member b"]);
        let stats = rig.http.client().stats();
        assert_eq!((stats.failovers, stats.watches, stats.in_flight), (1, 1, 0));
    }
}

#[test]
fn in_a_browser_a_failed_comparison_is_unknown_if_its_own_copy_may_have_caused_it() {
    let create = Request::Txn(TxnRequest {
        compare: vec![Compare {
            key: b"k".into(),
            target: CompareTarget::Create,
            ..Compare::default()
        }],
        success: vec![RequestOp::Put(PutRequest {
            key: b"k".into(),
            ..PutRequest::default()
        })],
        failure: Vec::new(),
    });
    let mut rig = Rig::new(|_| Reaction::Delay(10));
    rig.http = HttpClient::for_browser(ClusterClient::new(Config::new(["http://a"])).unwrap());
    rig.call(get(false)).0.unwrap();
    let id = rig.submit(create.clone());
    rig.settle();
    rig.store.apply(&create, rig.now).unwrap();
    rig.run(10);
    assert_eq!(rig.results[&id].clone().unwrap_err().code(), "unknown_outcome");
    assert!(rig.call(create).0.is_ok(), "nothing was written meanwhile");
}
