//! The clients of `quorate::revision` at a real etcd, over connections that break, beside etcd's own clients, and through deaths of servers
//! and of clients.

use std::assert_matches;
use std::collections::BTreeSet;
use std::io::{BufRead, BufReader, Write};
use std::net::{TcpListener, TcpStream};
use std::process::Command;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::SeqCst};
use std::sync::{Arc, Mutex as Shared, MutexGuard};
use std::thread;
use std::time::Duration;

use quorate::revision::client::{
    CacheConfig, Election, Failure, Fence, Isolation, Mutex, Observer, Output, Read, RelistReason, Stm, TrackerConfig,
    WatchCache, WatchTracker,
};
use quorate::revision::{Compare, Event, EventType, PutRequest, RangeRequest, RequestOp, TxnRequest};
use quorate_live::etcd::{Driver, Etcd, Program, random};
use quorate_live::sentinels::until;

fn put(key: &str, value: &str) -> RequestOp {
    RequestOp::Put(PutRequest {
        key: key.into(),
        value: value.into(),
        ..PutRequest::default()
    })
}

/// Whether something that rests on a lock may be done.
fn is_guarded(etcd: &Etcd, guard: Compare) -> bool {
    etcd.txn(TxnRequest {
        compare: vec![guard],
        success: vec![put("guarded", "")],
        failure: Vec::new(),
    })
}

/// How many wait in a queue, whoever is first included.
fn queued(etcd: &Etcd, name: &str) -> i64 {
    etcd.range((format!("{name}/").as_bytes(), format!("{name}0").as_bytes()), 0)
        .count
}

fn locking(etcd: &Etcd, name: &str, lease: i64) -> Driver {
    let mut mutex = Mutex::new(name.as_bytes(), lease);
    mutex.lock();
    Driver::new(etcd.port, mutex)
}

fn token(output: Output) -> i64 {
    match output {
        Output::Held { token, revision } if token <= revision => token,
        other => panic!("{other:?} is no lock"),
    }
}

/// A request whose answer is lost is sent again, and must not find its own key in its way (`concurrency/mutex.go` takes it for its own too).
#[test]
fn a_lock_stays_exclusive_while_connections_break() {
    let Some(etcd) = Etcd::start("a_lock_stays_exclusive_while_connections_break") else {
        return;
    };
    let (inside, tokens, broken) = (AtomicBool::new(false), Shared::new(Vec::new()), Shared::new(0));
    thread::scope(|scope| {
        for seed in 0..4 {
            let (etcd, inside, tokens, broken) = (&etcd, &inside, &tokens, &broken);
            scope.spawn(move || {
                let mutex = Mutex::new(b"lock", etcd.lease());
                let mut client = Driver::new(etcd.port, mutex).with_broken_connections(seed, 30, 12_000);
                for _ in 0..5 {
                    client.mutex().lock();
                    let token = token(client.next_output());
                    assert!(!inside.swap(true, SeqCst), "two hold the lock");
                    tokens.lock().expect("no panic").push(token);
                    assert!(is_guarded(etcd, client.mutex().guard()));
                    inside.store(false, SeqCst);
                    client.mutex().unlock();
                    assert_eq!(client.next_output(), Output::Released);
                    assert!(!is_guarded(etcd, client.mutex().guard()));
                }
                *broken.lock().expect("no panic") += client.broken;
            });
        }
    });
    let tokens = tokens.into_inner().expect("no panic");
    assert_eq!(tokens.len(), 20);
    assert!(tokens.is_sorted_by(|a, b| a < b), "{tokens:?}");
    assert!(
        broken.into_inner().expect("no panic") > 20,
        "no connection to speak of broke"
    );
}

#[test]
fn a_lock_ends_with_its_lease() {
    let Some(etcd) = Etcd::start("a_lock_ends_with_its_lease") else {
        return;
    };
    let leases = [(); 3].map(|()| etcd.lease());
    let mut first = locking(&etcd, "lock", leases[0]);
    token(first.next_output());
    let mut second = locking(&etcd, "lock", leases[1]);
    assert_eq!(second.next_within(Duration::ZERO), None);
    let mut third = Mutex::new(b"lock", leases[2]);
    third.try_lock();
    assert_eq!(
        Driver::new(etcd.port, third).next_output(),
        Output::Failed(Failure::Locked)
    );
    assert_eq!(queued(&etcd, "lock"), 2);

    // Who waits may lose its place, and must not hold the lock when its turn would have been (etcd-io/etcd#11456).
    etcd.revoke(leases[1]);
    etcd.revoke(leases[0]);
    assert_eq!(second.next_output(), Output::Failed(Failure::SessionExpired));
    // Nobody told the first one. What it writes by its guard does nothing.
    assert!(first.mutex().is_held());
    assert!(!is_guarded(&etcd, first.mutex().guard()));
}

/// `etcdctl lock` is etcd's own client (`concurrency.Mutex`).
#[test]
fn etcds_own_client_waits_in_the_same_queue() {
    let Some(etcd) = Etcd::start("etcds_own_client_waits_in_the_same_queue") else {
        return;
    };
    let mut first = locking(&etcd, "lock", etcd.lease());
    let before = token(first.next_output());
    let mut theirs = etcd.guest(&["lock", "lock"]);
    until("etcdctl waits", || queued(&etcd, "lock") == 2);
    let mut last = locking(&etcd, "lock", etcd.lease());
    assert_eq!(last.next_within(Duration::ZERO), None);

    first.mutex().unlock();
    assert_eq!(first.next_output(), Output::Released);
    let key = theirs.line();
    let held = etcd.range((key.as_bytes(), b""), 0);
    assert_eq!(last.next_within(Duration::from_millis(100)), None);
    theirs.signal("TERM");
    let after = token(last.next_output());
    assert!(before < held.kvs[0].create_revision && held.kvs[0].create_revision < after);
}

#[test]
fn an_observer_sees_each_leader_of_an_election() {
    let Some(etcd) = Etcd::start("an_observer_sees_each_leader_of_an_election") else {
        return;
    };
    let mut observer = Driver::new(etcd.port, Observer::new(b"e"));
    let mut leader = || match observer.next_output() {
        Output::Leader { kv } => kv.map(|kv| String::from_utf8_lossy(&kv.value).into_owned()),
        other => panic!("{other:?} is no news of a leader"),
    };
    let candidate = |value: &str, lease| {
        let mut election = Election::new(b"e", lease);
        election.campaign(value.as_bytes());
        Driver::new(etcd.port, election)
    };
    assert_eq!(leader(), None);
    let mut first = candidate("one", etcd.lease());
    assert_matches!(first.next_output(), Output::Elected { .. });
    assert_eq!(leader().as_deref(), Some("one"));
    let lease = etcd.lease();
    let mut second = candidate("two", lease);
    assert_eq!(second.next_within(Duration::ZERO), None);
    let mut theirs = etcd.guest(&["elect", "e", "three"]);
    until("etcdctl waits", || queued(&etcd, "e") == 3);

    first.election().proclaim(b"one and a half");
    assert_matches!(first.next_output(), Output::Proclaimed { .. });
    assert_eq!(leader().as_deref(), Some("one and a half"));
    first.election().resign();
    assert_eq!(first.next_output(), Output::Resigned);
    let Output::Elected { leader: elected, .. } = second.next_output() else {
        panic!("the second is next")
    };
    assert_eq!(leader().as_deref(), Some("two"));
    // Its program is started anew and leads on; its lease ends, and it does not.
    let mut again = Driver::new(etcd.port, Election::resume(elected));
    again.election().proclaim(b"two again");
    assert_matches!(again.next_output(), Output::Proclaimed { .. });
    assert_eq!(leader().as_deref(), Some("two again"));
    etcd.revoke(lease);
    again.election().proclaim(b"too late");
    assert_eq!(again.next_output(), Output::NotLeader);

    theirs.line();
    assert_eq!(theirs.line(), "three");
    assert_eq!(leader().as_deref(), Some("three"));
    theirs.signal("TERM");
    assert_eq!(leader(), None);
}

const ACCOUNTS: [&str; 3] = ["a", "b", "c"];

fn balance(stm: &mut Stm, account: &str) -> Option<i64> {
    match stm.read(account.as_bytes()) {
        Read::Asked => None,
        Read::Value(None) => Some(0),
        Read::Value(Some(text)) => Some(String::from_utf8_lossy(&text).parse().expect("a number")),
    }
}

/// The transaction: moves one from an account to another, as far as it gets.
fn transfer(stm: &mut Stm, from: &str, to: &str) -> Option<()> {
    let left = balance(stm, from)? - 1;
    let got = balance(stm, to)? + 1;
    stm.write(from.as_bytes(), left.to_string().as_bytes(), 0);
    stm.write(to.as_bytes(), got.to_string().as_bytes(), 0);
    stm.commit();
    Some(())
}

/// Runs a transaction until it is committed.
fn committed(client: &mut Driver, mut transaction: impl FnMut(&mut Stm)) {
    transaction(client.stm());
    loop {
        match client.next_output() {
            Output::Answered | Output::Conflict => transaction(client.stm()),
            Output::Committed { .. } => return,
            other => panic!("{other:?}"),
        }
    }
}

fn balances(etcd: &Etcd) -> [i64; 3] {
    ACCOUNTS.map(|account| {
        let found = etcd.range((account.as_bytes(), b""), 0);
        let value = found.kvs.first().map(|kv| String::from_utf8_lossy(&kv.value).parse());
        value.map_or(0, |number| number.expect("a number"))
    })
}

#[test]
fn of_two_transactions_that_collide_one_is_run_again() {
    let Some(etcd) = Etcd::start("of_two_transactions_that_collide_one_is_run_again") else {
        return;
    };
    for (isolation, conflicts, after) in [
        (Isolation::SerializableSnapshot, true, [-2, 2, 0]),
        // What the isolation is there for: one of these two is lost.
        (Isolation::ReadCommitted, false, [-3, 3, 0]),
    ] {
        let mut both = [(); 2].map(|()| Driver::new(etcd.port, Stm::new(isolation)));
        for client in &mut both {
            while transfer(client.stm(), "a", "b").is_none() {
                assert_eq!(client.next_output(), Output::Answered);
            }
        }
        let [first, second] = &mut both;
        assert_matches!(first.next_output(), Output::Committed { .. });
        let then = second.next_output();
        assert_eq!(then == Output::Conflict, conflicts, "{isolation:?}: {then:?}");
        if conflicts {
            committed(second, |stm| {
                transfer(stm, "a", "b");
            });
        }
        assert_eq!(balances(&etcd), after, "{isolation:?}");
    }
}

#[test]
fn transactions_under_contention_lose_nothing() {
    let Some(etcd) = Etcd::start("transactions_under_contention_lose_nothing") else {
        return;
    };
    let done = AtomicBool::new(false);
    let mut expected = [0; 3];
    thread::scope(|scope| {
        let (etcd, done) = (&etcd, &done);
        let movers = [0, 1, 2].map(|place| {
            let (from, to) = (place, (place + 1) % 3);
            let times = 10 + 5 * place as i64;
            expected[from] -= times;
            expected[to] += times;
            scope.spawn(move || {
                let mut client = Driver::new(etcd.port, Stm::new(Isolation::default()));
                for _ in 0..times {
                    committed(&mut client, |stm| {
                        transfer(stm, ACCOUNTS[from], ACCOUNTS[to]);
                    });
                }
            })
        });
        scope.spawn(move || {
            // Who only reads sees one revision, in which nothing is on its way.
            let mut client = Driver::new(etcd.port, Stm::new(Isolation::default()));
            while !done.load(SeqCst) {
                committed(&mut client, |stm| {
                    let read: Option<Vec<i64>> = ACCOUNTS.iter().map(|account| balance(stm, account)).collect();
                    if let Some(read) = read {
                        assert_eq!(read.iter().sum::<i64>(), 0, "{read:?}");
                        stm.commit();
                    }
                });
            }
        });
        for mover in movers {
            mover.join().expect("no panic");
        }
        done.store(true, SeqCst);
    });
    assert_eq!(balances(&etcd), expected);
}

/// All that the watches below are about.
const RANGE: (&[u8], &[u8]) = (b"k/", b"k0");

fn tracked() -> TrackerConfig {
    TrackerConfig {
        key: RANGE.0.into(),
        range_end: RANGE.1.into(),
        // It cannot be asked for over HTTP/1.
        progress_ms: None,
        ..TrackerConfig::default()
    }
}

/// Writes to a few keys at random, in and beside what is watched.
fn write(etcd: &Etcd, seed: u64, unheard: &AtomicUsize, enough: &AtomicBool) {
    let mut luck = seed;
    let mut below = |most: u64| {
        luck = random(luck);
        (luck >> 33) % most
    };
    for _ in 0..10_000 {
        if enough.load(SeqCst) {
            return;
        }
        // What was missed comes as one line, which has to come through before a connection breaks.
        until("the watcher hears of the last writes", || unheard.load(SeqCst) < 40);
        unheard.fetch_add(1, SeqCst);
        let key = format!("k/{}", below(6));
        match below(5) {
            0 => etcd.delete(&key),
            1 => etcd.put("beside", &key),
            2 => {
                let success = (0..=below(6)).map(|place| put(&format!("k/{place}"), &key)).collect();
                etcd.txn(TxnRequest {
                    success,
                    ..TxnRequest::default()
                });
            }
            _ => etcd.put(&key, &"v".repeat(below(200) as usize)),
        }
    }
}

/// How many connections the next test wants to see broken.
const BROKEN: usize = 30;

/// The guarantees of watches that etcd names `Ordered`, `Unique`, `Atomic` and `Reliable`, for a watch that outlives its connections.
#[test]
fn a_watch_delivers_every_event_while_connections_break() {
    let Some(etcd) = Etcd::start("a_watch_delivers_every_event_while_connections_break") else {
        return;
    };
    etcd.put("k/0", "before");
    let cache = WatchCache::new(CacheConfig {
        tracker: tracked(),
        window: 1_000_000,
    });
    let mut watcher = Driver::new(etcd.port, cache).with_broken_connections(1, 2 * BROKEN, 50_000);
    assert_eq!(
        watcher.next_output(),
        Output::Relisting {
            reason: RelistReason::Start
        }
    );
    let Output::Changed {
        revision: from,
        relisted: true,
        ..
    } = watcher.next_output()
    else {
        panic!("it begins with what there is")
    };
    let mut told: Vec<(i64, Vec<Event>)> = Vec::new();
    let (unheard, enough) = (AtomicUsize::new(0), AtomicBool::new(false));
    thread::scope(|scope| {
        let (etcd, unheard, enough) = (&etcd, &unheard, &enough);
        scope.spawn(move || {
            thread::scope(|writers| {
                for seed in 0..3 {
                    writers.spawn(move || write(etcd, seed, unheard, enough));
                }
            });
            etcd.put("k/last", "");
        });
        let is_last = |event: &Event| &*event.kv.key == b"k/last";
        while !told.last().is_some_and(|(_, events)| events.iter().any(is_last)) {
            match watcher.next_output() {
                Output::Changed {
                    revision,
                    events,
                    relisted: false,
                } => told.push((revision, events)),
                Output::Progress { .. } => {}
                other => panic!("{other:?}"),
            }
            unheard.store(0, SeqCst);
            enough.store(watcher.broken >= BROKEN, SeqCst);
        }
    });
    assert!(watcher.broken >= BROKEN);
    let last = told.last().map_or(0, |(revision, _)| *revision);
    let history = etcd.history(RANGE, from + 1, last);
    let revisions = history.chunk_by(|a, b| a.kv.mod_revision == b.kv.mod_revision);
    let history: Vec<(i64, Vec<Event>)> = revisions
        .map(|events| (events[0].kv.mod_revision, events.to_vec()))
        .collect();
    let difference = told.iter().zip(&history).find(|(told, so)| told != so);
    assert_eq!((difference, told.len()), (None, history.len()));
    assert!(history.iter().any(|(_, events)| events.len() > 1));

    // The copy reads as etcd does, in the past too.
    for revision in (from..=last).step_by((last - from) as usize / 30 + 1) {
        let request = RangeRequest {
            key: RANGE.0.into(),
            range_end: RANGE.1.into(),
            revision,
            ..RangeRequest::default()
        };
        let ours = watcher.cache().store().range(&request).expect("it is in the window");
        assert_eq!(ours.kvs, etcd.range(RANGE, revision).kvs, "at {revision}");
    }
}

/// What changed, as text: `k/1=value@revision`, and `-k/1` for what was deleted.
fn said(events: &[Event]) -> Vec<String> {
    let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
    let event = |event: &Event| match event.kind {
        EventType::Put => format!(
            "{}={}@{}",
            text(&event.kv.key),
            text(&event.kv.value),
            event.kv.mod_revision
        ),
        EventType::Delete => format!("-{}", text(&event.kv.key)),
    };
    events.iter().map(event).collect()
}

/// The next changes, whether they are a difference, and up to which revision. How far the watch is besides is passed over.
fn changes(watcher: &mut Driver) -> (i64, Vec<String>, bool) {
    loop {
        match watcher.next_output() {
            Output::Changed {
                revision,
                events,
                relisted,
            } => return (revision, said(&events), relisted),
            Output::Progress { .. } => {}
            other => panic!("{other:?} is no change"),
        }
    }
}

/// Why the watcher asks what there is. How far the watch is besides is passed over.
fn relisting(watcher: &mut Driver) -> RelistReason {
    loop {
        match watcher.next_output() {
            Output::Relisting { reason } => return reason,
            Output::Progress { .. } => {}
            other => panic!("{other:?} is no relisting"),
        }
    }
}

fn strings(words: &[&str]) -> Vec<String> {
    words.iter().copied().map(String::from).collect()
}

#[test]
fn a_watcher_behind_a_compaction_relists_and_gets_the_difference() {
    let Some(etcd) = Etcd::start("a_watcher_behind_a_compaction_relists_and_gets_the_difference") else {
        return;
    };
    for key in ["k/1", "k/2", "k/3"] {
        etcd.put(key, "a");
    }
    let mut watcher = Driver::new(etcd.port, WatchTracker::new(tracked()));
    assert_eq!(relisting(&mut watcher), RelistReason::Start);
    assert_eq!(
        changes(&mut watcher),
        (4, strings(&["k/1=a@2", "k/2=a@3", "k/3=a@4"]), true)
    );

    // Nothing happens to what is watched, but the watcher is told how far all is; so it misses nothing of what is forgotten up to there.
    etcd.put("beside", "");
    assert_eq!(watcher.next_output(), Output::Progress { revision: 5 });
    etcd.compact(5);
    watcher.cut();
    etcd.put("k/1", "b");
    assert_eq!(changes(&mut watcher), (6, strings(&["k/1=b@6"]), false));

    watcher.cut();
    etcd.put("k/2", "b");
    etcd.delete("k/3");
    etcd.put("k/4", "a");
    etcd.put("k/5", "a");
    etcd.delete("k/5");
    etcd.compact(11);
    assert_eq!(relisting(&mut watcher), RelistReason::Compacted);
    assert_eq!(
        changes(&mut watcher),
        (11, strings(&["k/2=b@7", "k/4=a@9", "-k/3"]), true)
    );
    etcd.put("k/2", "c");
    assert_eq!(changes(&mut watcher), (12, strings(&["k/2=c@12"]), false));
}

/// A member that was cut off answers watches, and is behind. That is no reason to give the history up, of which it knows nothing yet.
#[test]
fn a_watch_on_a_lagging_member_loses_no_events() {
    let Some(members) = Etcd::cluster("a_watch_on_a_lagging_member_loses_no_events", 3) else {
        return;
    };
    let [first, second, late] = &members[..] else {
        unreachable!("there are three")
    };
    first.put("k/1", "0");
    let mut watcher = Driver::new(first.port, WatchTracker::new(tracked()));
    assert_eq!(relisting(&mut watcher), RelistReason::Start);
    let (from, ..) = changes(&mut watcher);

    late.pause();
    // If it led, there has to be another leader first.
    until("the others go on without it", || first.try_put("k/1", "1"));
    while changes(&mut watcher).1 != [format!("k/1=1@{}", watcher.tracker().revision())] {}
    // More than the buffers of sockets hold, from which it would learn what it missed.
    for _ in 0..40 {
        until("the others go on", || first.try_put("beside", &"v".repeat(1 << 20)));
    }
    for value in ["2", "3"] {
        until("the others go on", || first.try_put("k/1", value));
    }
    first.pause();
    second.pause();
    late.go_on();
    watcher.move_to(late.port);
    assert_eq!(watcher.next_within(Duration::ZERO), None);
    assert_eq!(watcher.next_within(Duration::from_millis(200)), None);

    first.go_on();
    second.go_on();
    until("they agree again", || first.try_put("k/1", "last"));
    // A put that timed out may be done after the last one: history is compared as far as it was taken.
    let (mut told, mut last) = (Vec::<String>::new(), from);
    while !told.iter().any(|event| event.starts_with("k/1=last")) {
        let (revision, events, relisted) = changes(&mut watcher);
        assert!(!relisted);
        told.extend(events);
        last = revision;
    }
    let mut history = first.history(RANGE, from + 1, last);
    history.retain(|event| event.kv.mod_revision <= last);
    let history = said(&history);
    assert!(history.ends_with(&told), "{told:?} is not the end of {history:?}");
    assert!(told.len() >= 3, "{told:?}");
}

/// A watch that begins beyond a server's revision is silent until that is reached (`mvcc/watchable_store.go`), and then tells another history.
#[test]
fn a_watcher_detects_a_restored_wiped_or_replaced_server() {
    let Some(mut etcd) = Etcd::start("a_watcher_detects_a_restored_wiped_or_replaced_server") else {
        return;
    };
    etcd.put("k/1", "a");
    etcd.put("k/2", "a");
    etcd.save();
    etcd.put("k/2", "b");
    etcd.put("k/3", "a");
    let mut watcher = Driver::new(etcd.port, WatchTracker::new(tracked()));
    assert_eq!(relisting(&mut watcher), RelistReason::Start);
    assert_eq!(changes(&mut watcher).0, 5);

    // Killed and started again, it has all that it had.
    etcd.kill();
    etcd.run();
    etcd.put("k/1", "b");
    assert_eq!(changes(&mut watcher), (6, strings(&["k/1=b@6"]), false));

    etcd.kill();
    etcd.restore();
    etcd.run();
    assert_eq!(relisting(&mut watcher), RelistReason::Behind);
    assert_eq!(watcher.next_output(), Output::Restarted { from: 6, to: 3 });
    assert_eq!(
        changes(&mut watcher),
        (3, strings(&["k/1=a@2", "k/2=a@3", "-k/3"]), true)
    );

    etcd.kill();
    etcd.wipe();
    etcd.run();
    assert_eq!(relisting(&mut watcher), RelistReason::Behind);
    assert_eq!(watcher.next_output(), Output::Restarted { from: 3, to: 1 });
    assert_eq!(changes(&mut watcher), (1, strings(&["-k/1", "-k/2"]), true));

    // Another cluster in its place may have come further than the old one was: its number tells.
    etcd.kill();
    etcd.wipe();
    etcd.token = "two";
    etcd.run();
    etcd.put("k/1", "c");
    assert_eq!(relisting(&mut watcher), RelistReason::OtherCluster);
    assert_eq!(watcher.next_output(), Output::Restarted { from: 1, to: 2 });
    assert_eq!(changes(&mut watcher), (2, strings(&["k/1=c@2"]), true));
}

/// What the lock of a queue protects: it gives jobs out, and takes each once.
#[derive(Default)]
struct Storage {
    fence: Fence,
    /// Who did each job, and by which token.
    accepted: Vec<(String, i64)>,
    refused: Vec<(String, i64)>,
    /// Whoever takes a job now has to wait for the answer.
    is_slow: bool,
    /// Who waits so, and by which token.
    waiting: Option<(String, i64)>,
}

type SharedStorage = Arc<Shared<Storage>>;

fn look(storage: &SharedStorage) -> MutexGuard<'_, Storage> {
    storage.lock().expect("no panic")
}

/// Answers one consumer, as `src/bin/queue-consumer.rs` says, until that dies.
fn serve(storage: &SharedStorage, mut socket: TcpStream) {
    let lines = BufReader::new(socket.try_clone().expect("a second handle")).lines();
    let mut name = String::new();
    for line in lines.map_while(Result::ok) {
        let words: Vec<&str> = line.split(' ').collect();
        let number = |place: usize| words[place].parse::<i64>().expect("a number");
        let answer = match words[0] {
            "name" => {
                words[1].clone_into(&mut name);
                "hello".into()
            }
            "take" => take(storage, &name, number(1)),
            _ => done(storage, &name, number(1), number(2)),
        };
        if socket.write_all(format!("{answer}\n").as_bytes()).is_err() {
            return;
        }
    }
}

fn take(storage: &SharedStorage, name: &str, token: i64) -> String {
    let mut now = look(storage);
    if now.fence.admit(token).is_err() {
        return "refused".into();
    }
    let job = now.accepted.len().to_string();
    if now.is_slow {
        now.waiting = Some((name.into(), token));
        drop(now);
        until("the storage is fast again", || !look(storage).is_slow);
    }
    job
}

fn done(storage: &SharedStorage, name: &str, token: i64, job: i64) -> String {
    let mut now = look(storage);
    if now.fence.admit(token).is_err() {
        now.refused.push((name.into(), token));
        return "refused".into();
    }
    assert_eq!(job, now.accepted.len() as i64, "{name} did a job that was not next");
    now.accepted.push((name.into(), token));
    "accepted".into()
}

/// Waits until somebody else than that one works, and says who.
fn successor(storage: &SharedStorage, of: &str) -> String {
    let mut next = String::new();
    until(&format!("somebody works in the place of {of}"), || {
        if let Some((name, _)) = look(storage).accepted.last() {
            next.clone_from(name);
        }
        !next.is_empty() && next != of
    });
    next
}

/// Five nodes, of which one consumes: none of them works beside another, whoever dies, and the work goes on.
#[test]
fn one_of_five_processes_holds_the_lock_as_holders_are_paused_or_killed() {
    let Some(etcd) = Etcd::start("one_of_five_processes_holds_the_lock_as_holders_are_paused_or_killed") else {
        return;
    };
    let storage = SharedStorage::default();
    let listener = TcpListener::bind(("127.0.0.1", 0)).expect("a socket");
    let port = listener.local_addr().expect("an address").port();
    let served = storage.clone();
    thread::spawn(move || {
        for socket in listener.incoming().map_while(Result::ok) {
            let served = served.clone();
            thread::spawn(move || serve(&served, socket));
        }
    });
    let mut nodes: Vec<(String, Program)> = (1..=5)
        .map(|number| {
            let name = format!("node-{number}");
            let mut command = Command::new(env!("CARGO_BIN_EXE_queue-consumer"));
            command.args([&name, &etcd.port.to_string(), &port.to_string()]);
            (name, Program::start(command))
        })
        .collect();
    successor(&storage, "nobody");

    // One stands still between taking a job and doing it, for longer than its lease lasts. It goes on as if nothing had been, and is late.
    look(&storage).is_slow = true;
    until("somebody takes a job", || look(&storage).waiting.is_some());
    let (late, token) = look(&storage).waiting.clone().expect("it waits");
    let (_, process) = nodes.iter().find(|(name, _)| *name == late).expect("one of them");
    process.signal("STOP");
    look(&storage).is_slow = false;
    until("somebody works in its place", || {
        look(&storage).accepted.last().is_some_and(|(_, last)| *last > token)
    });
    process.signal("CONT");
    until("the late one is refused", || {
        look(&storage).refused.iter().any(|(name, _)| *name == late)
    });

    let mut working = successor(&storage, "nobody");
    while nodes.len() > 1 {
        nodes.retain(|(name, _)| *name != working);
        working = successor(&storage, &working);
    }
    assert_eq!(working, nodes[0].0);

    let storage = look(&storage);
    assert!(storage.accepted.is_sorted_by_key(|(_, token)| *token));
    let names: BTreeSet<&String> = storage.accepted.iter().map(|(name, _)| name).collect();
    assert_eq!(names.len(), 5);
    // Of one token there is one holder.
    let holders: BTreeSet<&(String, i64)> = storage.accepted.iter().collect();
    let tokens: BTreeSet<i64> = storage.accepted.iter().map(|(_, token)| *token).collect();
    assert_eq!(holders.len(), tokens.len());
}
