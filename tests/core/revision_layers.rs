//! What lies on top of the store: namespaces, as etcd's client makes them (`client/v3/namespace`), and who may do what (`server/auth`).

use proptest::prelude::*;
use quorate::revision::{
    Auth, AuthError, CompactionRequest, Compare, Config, DeleteRangeRequest, HashKvRequest, LeaseGrantRequest,
    LeaseKeepAliveRequest, LeaseLeasesRequest, LeaseRevokeRequest, LeaseTimeToLiveRequest, Namespace, PermissionType,
    PutRequest, RangeRequest, Request, RequestOp, Response, Store, TxnRequest, WatchCreateRequest, prefix_end,
};

fn put(key: &[u8]) -> PutRequest {
    PutRequest {
        key: key.into(),
        ..PutRequest::default()
    }
}

fn range(key: &[u8], range_end: &[u8]) -> RangeRequest {
    RangeRequest {
        key: key.into(),
        range_end: range_end.into(),
        ..RangeRequest::default()
    }
}

proptest! {
    /// A namespace over a store with strangers in it is a store of its own, wherever ranges begin and end.
    #[test]
    fn a_namespace_behaves_like_a_separate_store(
        prefix in prop::sample::select(vec![&b"n/"[..], b"n", b"\xff", b"a\xff"]),
        keys in prop::collection::vec(prop::collection::vec(prop::sample::select(vec![0, b'a', b'n', 0xff]), 1..3), 0..12),
        from in prop::collection::vec(prop::sample::select(vec![0, b'a', b'n', 0xff]), 1..3),
        end in prop::collection::vec(prop::sample::select(vec![0, b'a', b'n', 0xff]), 0..3),
        delete in any::<bool>(),
    ) {
        let (mut alone, mut shared) = (Store::new(Config::default()), Store::new(Config::default()));
        let within = Namespace::new(prefix);
        for key in [&b"a"[..], b"n", b"m\xff", b"o", b"b", b"\xfe"] {
            // Some of these may be within; then they are in both.
            match key.strip_prefix(prefix) {
                Some([]) | None => _ = shared.put(&put(key)),
                Some(rest) => {
                    shared.put(&put(key)).expect("a put");
                    alone.put(&put(rest)).expect("a put");
                }
            }
        }
        for key in &keys {
            alone.put(&put(key)).expect("a put");
            shared.apply(&within.request(Request::Put(put(key))), 0).expect("a put");
        }
        let question = Request::Range(range(&from, &end));
        let names = |response: Response| match response {
            Response::Range(found) => found.kvs.iter().map(|kv| kv.key.to_vec()).collect::<Vec<_>>(),
            Response::DeleteRange(found) => found.prev_kvs.iter().map(|kv| kv.key.to_vec()).collect(),
            other => panic!("{other:?}"),
        };
        let question = match delete {
            false => question,
            true => Request::DeleteRange(DeleteRangeRequest { key: from, range_end: end, prev_kv: true }),
        };
        let expected = names(alone.apply(&question, 0).expect("an answer"));
        let found = names(within.response(shared.apply(&within.request(question), 0).expect("an answer")));
        prop_assert_eq!(found, expected);
    }
}

fn ada(permissions: &[(PermissionType, &[u8], &[u8])]) -> Auth {
    let mut auth = Auth::new();
    auth.add_user("ada").expect("she is new");
    for (number, (permission, key, range_end)) in permissions.iter().enumerate() {
        let role = format!("role {number}");
        auth.add_role(&role).expect("it is new");
        auth.grant_permission(&role, *permission, key, range_end)
            .expect("there is one");
        auth.grant_role("ada", &role).expect("both are there");
    }
    auth
}

#[test]
fn a_range_must_be_covered_as_a_whole_by_all_roles_together() {
    use PermissionType::{Read, ReadWrite, Write};
    let auth = ada(&[
        (Read, b"a", b"c"),
        (ReadWrite, b"c", b"e"),
        (Write, b"x", b""),
        (Read, b"y", b"\0"),
    ]);
    let store = Store::new(Config::default());
    let may = |request: Request| auth.check("ada", &request, &store).is_ok();
    let read = |key: &[u8], end: &[u8]| may(Request::Range(range(key, end)));
    assert!(read(b"a", b"e") && read(b"b", b"d") && read(b"c", b""));
    assert!(!read(b"a", b"f") && !read(b"A", b"b") && !read(b"x", b"") && !read(b"e", b""));
    assert!(read(b"y", b"\0") && read(b"zz", b"") && !read(b"x", b"\0"));
    assert!(may(Request::Put(put(b"x"))) && may(Request::Put(put(b"d"))) && !may(Request::Put(put(b"a"))));
    let told = PutRequest {
        prev_kv: true,
        ..put(b"x")
    };
    assert!(!may(Request::Put(told)), "what it was before is read");
    let kept = PutRequest {
        ignore_value: true,
        ignore_lease: true,
        ..put(b"x")
    };
    assert!(may(Request::Put(kept)), "what is kept is not told");
    assert!(!read(b"x", b"a"), "a range that ends before it begins");
    let txn = |compare: &[u8], op: RequestOp| {
        let compare = Compare {
            key: compare.into(),
            ..Compare::default()
        };
        Request::Txn(TxnRequest {
            compare: vec![compare],
            failure: vec![op],
            ..TxnRequest::default()
        })
    };
    assert!(may(txn(b"a", RequestOp::Put(put(b"x")))));
    assert!(!may(txn(b"x", RequestOp::Put(put(b"x")))), "conditions read");
    assert!(!may(txn(b"a", RequestOp::Put(put(b"y")))), "both branches count");
    let watch = |key: &[u8], end: &[u8]| WatchCreateRequest {
        key: key.into(),
        range_end: end.into(),
        ..WatchCreateRequest::default()
    };
    assert_eq!(auth.check_watch("ada", &watch(b"a", b"e")), Ok(()));
    assert_eq!(
        auth.check_watch("ada", &watch(b"a", b"\0")),
        Err(AuthError::PermissionDenied)
    );
    assert_eq!(
        auth.check_watch("bob", &watch(b"a", b"e")),
        Err(AuthError::PermissionDenied)
    );
    // An empty key is the first that there can be (`recvLoop` in `watch.go`): whoever may read all may watch all.
    let all = ada(&[(Read, b"\0", b"\0")]);
    assert_eq!(all.check_watch("ada", &watch(b"", b"\0")), Ok(()));
}

/// As 3.4.42, 3.5.28 and 3.6.9 have it (CVE-2026-33413): `checkLeaseRenew`, `checkLeaseLeases` and `checkLeaseTimeToLive` in `v3_server.go`,
/// `checkPutAuth` and `checkLeasePuts` in `apply/auth.go`.
#[test]
fn lease_calls_need_permission_for_the_attached_keys() {
    let auth = ada(&[
        (PermissionType::ReadWrite, b"a", b"c"),
        (PermissionType::Read, b"r", b""),
    ]);
    let mut store = Store::new(Config::default());
    store
        .lease_grant(&LeaseGrantRequest { ttl: 60, id: 1 }, 0)
        .expect("a lease");
    let requests = [
        Request::LeaseRevoke(LeaseRevokeRequest { id: 1 }),
        Request::LeaseKeepAlive(LeaseKeepAliveRequest { id: 1 }),
        Request::Put(PutRequest { lease: 1, ..put(b"b") }),
        Request::LeaseTimeToLive(LeaseTimeToLiveRequest { id: 1, keys: true }),
        Request::LeaseLeases(LeaseLeasesRequest {}),
        Request::LeaseTimeToLive(LeaseTimeToLiveRequest { id: 1, keys: false }),
    ];
    for (key, may) in [
        (&b"a"[..], [true; 6]),
        (b"r", [false, false, false, true, true, true]),
        (b"z", [false, false, false, false, false, true]),
    ] {
        let put = PutRequest { lease: 1, ..put(key) };
        store.put(&put).expect("a put");
        let found = requests
            .each_ref()
            .map(|request| auth.check("ada", request, &store).is_ok());
        assert_eq!(found, may, "{key:?}");
    }
}

#[test]
fn compact_and_hash_kv_need_the_root_role() {
    let mut auth = ada(&[(PermissionType::ReadWrite, b"\0", b"\0")]);
    let store = Store::new(Config::default());
    let compact = Request::Compact(CompactionRequest {
        revision: 1,
        physical: false,
    });
    let hash = Request::HashKv(HashKvRequest::default());
    let may = |auth: &Auth| [&compact, &hash].map(|request| auth.check("ada", request, &store).is_ok());
    assert_eq!(may(&auth), [false, false]);
    auth.grant_role("ada", "root").expect("there is one");
    assert_eq!(may(&auth), [true, true]);
}

#[test]
fn user_and_role_changes_are_validated_and_take_effect() {
    let mut auth = ada(&[(PermissionType::Read, b"a/", &prefix_end(b"a/"))]);
    let store = Store::new(Config::default());
    let read = Request::Range(range(b"a/1", b""));
    assert_eq!(auth.add_user("ada"), Err(AuthError::UserExists));
    assert_eq!(auth.add_role("root"), Err(AuthError::RoleExists));
    assert_eq!(auth.grant_role("bob", "root"), Err(AuthError::UserNotFound));
    assert_eq!(auth.grant_role("ada", "none"), Err(AuthError::RoleNotFound));
    assert_eq!(auth.revoke_role("ada", "root"), Err(AuthError::RoleNotGranted));
    assert_eq!(
        auth.revoke_permission("role 0", b"b", b""),
        Err(AuthError::PermissionNotGranted)
    );
    assert_eq!(
        auth.grant_permission("role 0", PermissionType::Read, b"b", b"a"),
        Err(AuthError::InvalidAuthMgmt)
    );
    assert_eq!(auth.revoke_permission("role 0", b"a/", b"a0"), Ok(()));
    assert_eq!(auth.check("ada", &read, &store), Err(AuthError::PermissionDenied));
    auth.grant_role("ada", "root").expect("there is one");
    assert_eq!(auth.check("ada", &read, &store), Ok(()));
    auth.delete_role("root").expect("there is one");
    assert_eq!(auth.check("ada", &read, &store), Err(AuthError::PermissionDenied));
    auth.delete_user("ada").expect("she is there");
    assert_eq!(auth.delete_user("ada"), Err(AuthError::UserNotFound));
}
