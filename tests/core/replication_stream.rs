//! Offsets and links in transactions, slow loads, `SYNC` and chains.

use quorate::replication::*;
use quorate::resp::encode_command;

fn config() -> Config {
    Config {
        diskless: false,
        timeout_s: 2,
        ..Config::default()
    }
}

fn outputs(server: &mut Server) -> Vec<Output> {
    std::iter::from_fn(|| server.poll()).collect()
}

fn encode(commands: &[&str]) -> Vec<u8> {
    let mut bytes = Vec::new();
    for command in commands {
        encode_command(&command.split(' ').map(str::as_bytes).collect::<Vec<_>>(), &mut bytes);
    }
    bytes
}

/// A replica that is loading a snapshot of offset 100.
fn loading() -> Server {
    let mut replica = Server::new(config(), 0).unwrap();
    replica.replicate_from("10.0.0.1", 6379, 0);
    replica.connected(1, 0).unwrap();
    let handshake = format!("+PONG\r\n+OK\r\n+OK\r\n+FULLRESYNC {} 100\r\n$1\r\nx", "a".repeat(40));
    replica.received(1, handshake.as_bytes(), 0).unwrap();
    assert_eq!(outputs(&mut replica).last(), Some(&Output::LoadSnapshot));
    replica
}

fn following() -> Server {
    let mut replica = loading();
    replica.snapshot_loaded(true, 0).unwrap();
    outputs(&mut replica);
    replica
}

/// A primary that has sent a snapshot to replica 7, and what came before the snapshot.
fn serving(request: &[&[u8]]) -> (Server, Vec<Output>) {
    let mut primary = Server::new(config(), 0).unwrap();
    primary.accept(7, "10.0.0.2", 0).unwrap();
    primary.request(7, request, 0).unwrap();
    primary.snapshot_taken(true, 0).unwrap();
    primary.snapshot_sent(7, true, 0).unwrap();
    let before = outputs(&mut primary);
    (primary, before)
}

#[test]
fn a_transaction_moves_the_offset_and_is_applied_only_at_exec() {
    let stream = encode(&["MULTI", "SET a 1", "SET b 2", "exec"]);
    let mut replica = following();
    for byte in &stream {
        assert_eq!((replica.history().offset, outputs(&mut replica)), (100, vec![]));
        replica.received(1, &[*byte], 0).unwrap();
    }
    assert_eq!(
        (replica.history().offset, outputs(&mut replica).len()),
        (100 + stream.len() as u64, 4)
    );
    assert_eq!(replica.backlog().unwrap().from(101).unwrap(), stream);
}

#[test]
fn a_link_that_breaks_in_a_transaction_resumes_before_it() {
    let mut replica = following();
    replica.received(1, &encode(&["DEL a", "MULTI", "SET a 1"]), 0).unwrap();
    replica.closed(1, 0).unwrap();
    assert_eq!(replica.history().offset, 100 + encode(&["DEL a"]).len() as u64);
}

#[cfg(feature = "serde")]
#[test]
fn a_saved_state_keeps_half_a_transaction() {
    let mut replica = following();
    replica.received(1, &encode(&["MULTI", "SET a 1"]), 0).unwrap();
    let mut copy: Server = serde_json::from_str(&serde_json::to_string(&replica).unwrap()).unwrap();
    copy.received(1, &encode(&["EXEC"]), 0).unwrap();
    assert_eq!(outputs(&mut copy).len(), 3);
}

#[test]
fn a_replica_accepts_a_value_above_the_limit_for_clients() {
    let mut replica = following();
    replica
        .received(1, b"*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$600000000\r\nabc", 0)
        .unwrap();
    assert!(replica.link_is_up());
}

#[test]
fn a_slow_load_does_not_time_out_on_either_side() {
    let (mut replica, (mut primary, _)) = (loading(), serving(&[b"PSYNC", b"?", b"-1"]));
    for now_ms in (1..10).map(|second| second * 1_000) {
        replica.tick(now_ms);
        let bytes = b"\n".to_vec();
        assert_eq!(outputs(&mut replica), [Output::SendToPrimary { attempt: 1, bytes }]);
        primary.request(7, &[], now_ms).unwrap();
        primary.tick(now_ms);
    }
    assert_eq!(primary.replicas().count(), 1);
    primary.tick(12_000);
    assert_eq!(primary.replicas().count(), 0);
}

#[test]
fn sync_gets_only_the_snapshot_and_need_not_acknowledge() {
    let (mut primary, before) = serving(&[b"SYNC"]);
    assert!(
        !before.iter().any(|output| matches!(output, Output::Send { .. })),
        "{before:?}"
    );
    primary.tick(60_000);
    assert_eq!(primary.replicas().count(), 1);
}

#[test]
fn wait_does_not_move_the_offset_during_a_failover() {
    let (mut primary, _) = serving(&[b"PSYNC", b"?", b"-1"]);
    let offset = primary.write(0, &[b"SET", b"a", b"1"], 0).unwrap();
    primary.failover(&[b"FAILOVER"], 0).unwrap();
    primary.wait(1, offset, 1, 0, 0).unwrap();
    assert_eq!(primary.history().offset, offset);
}

#[test]
fn a_replica_knows_the_database_of_the_stream_for_its_own_snapshots() {
    let mut replica = loading();
    replica.set_stream_database(3);
    replica.snapshot_loaded(true, 0).unwrap();
    assert_eq!(replica.stream_database(), 3);
    replica
        .received(1, &encode(&["SELECT 5", "MULTI", "SELECT 6"]), 0)
        .unwrap();
    assert_eq!(replica.stream_database(), 5);
}

#[test]
fn empty_credentials_are_unset_and_a_password_is_not_shown() {
    let with_password = |password: &str| Config {
        primary_password: Some(password.into()),
        ..config()
    };
    assert_eq!(Server::new(with_password(""), 0).unwrap().config(), &config());
    assert!(!format!("{:?}", with_password("hunter2")).contains("hunter2"));
}

#[test]
fn a_lagging_replica_in_the_new_history_does_not_put_a_write_at_risk() {
    let [old, new] = ["a", "b"].map(|digit| digit.repeat(40).parse::<ReplicationId>().unwrap());
    let at = |offset| History {
        id: old,
        offset,
        second: None,
    };
    let mut ledger = Ledger::new();
    ledger.at(1, &at(200), 0);
    ledger.acknowledged(7, 1, old, 200, 1).unwrap();
    ledger.at(2, &at(200).fork(new), 2);
    ledger.at(3, &at(100).fork(new), 3);
    assert_eq!(ledger.status(7), Some(WriteStatus::Replicated { servers: 2 }));
}
