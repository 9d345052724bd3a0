//! A world with live guests gives up its recording to bound its memory, and still reports what became of their writes.

use std::alloc::{self, GlobalAlloc, Layout};
use std::cell::Cell;

use quorate_simulator::{Action, GuestAction, GuestOutput, SECOND, System, World};

thread_local! {
    static HEAP: Cell<isize> = const { Cell::new(0) };
}

struct Counting;

// SAFETY: every call goes to the system's allocator unchanged, and counting does not allocate.
unsafe impl GlobalAlloc for Counting {
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        HEAP.set(HEAP.get() + layout.size().cast_signed());
        // SAFETY: both methods have the same contract.
        unsafe { alloc::System.alloc(layout) }
    }

    unsafe fn dealloc(&self, pointer: *mut u8, layout: Layout) {
        HEAP.set(HEAP.get() - layout.size().cast_signed());
        // SAFETY: the pointer came from the system's allocator, with this layout.
        unsafe { alloc::System.dealloc(pointer, layout) }
    }
}

#[global_allocator]
static ALLOCATOR: Counting = Counting;

const MAX_RECORDED_BYTES: usize = 64 << 20;

/// Returns a watched world past its cap. Bytes for a closed connection are the quickest way there.
fn capped(system: System) -> World {
    let mut world = World::from_script(&system.script()).unwrap();
    world.start_servers();
    let link = world.connect("1").unwrap();
    world.disconnect(link).unwrap();
    let write = |length| Action::Guest(link, GuestAction::Write(vec![0; length]));
    world.apply(write(MAX_RECORDED_BYTES)).unwrap();
    assert!(world.can_replay());
    world.apply(write(1)).unwrap();
    assert!(!world.can_replay());
    world
}

/// Sends requests on a new connection, and returns the replies.
fn call(world: &mut World, machine: &str, requests: &str) -> String {
    let link = world.connect(machine).unwrap();
    world.write(link, requests.as_bytes()).unwrap();
    world.serve_guests(0, SECOND);
    world.disconnect(link).unwrap();
    let replies = std::iter::from_fn(|| world.poll_guests()).filter_map(|output| match output {
        GuestOutput::Data(_, bytes) => String::from_utf8(bytes).ok(),
        _ => None,
    });
    replies.collect()
}

fn increment(world: &mut World, key: &str, times: usize) {
    for _ in 0..times / 50 {
        assert!(call(world, "1", &format!("INCR {key}\r\n").repeat(50)).starts_with(':'));
    }
}

fn post(world: &mut World, method: &str, body: &str) {
    let request = format!(
        "POST /v3/kv/{method} HTTP/1.1\r\nContent-Length: {}\r\n\r\n{body}",
        body.len()
    );
    assert!(call(world, "1", &request).starts_with("HTTP/1.1 200"));
}

/// Compares the heap's peaks in two series of rounds.
fn assert_bounded(rounds: usize, mut round: impl FnMut()) {
    let [early, late] = [(); 2].map(|()| {
        (0..rounds).fold(0, |peak, _| {
            round();
            HEAP.get().max(peak)
        })
    });
    assert!(late <= early + early / 10, "the heap grew from {early} to {late} bytes");
}

fn assert_recovers(world: &mut World, action: &str) {
    world.act(action).unwrap();
    assert!(world.until("converged == yes", 60 * SECOND).unwrap());
    assert_eq!(world.violations(), []);
}

#[test]
fn redis_is_bounded_while_a_replica_is_down() {
    for (system, replica) in [(System::Sentinel, 3), (System::Cluster, 4)] {
        let mut world = capped(system);
        world.act(&format!("crash {replica}")).unwrap();
        assert_bounded(40, || increment(&mut world, "b", 500));
        assert_recovers(&mut world, &format!("restart {replica}"));
        if system == System::Cluster {
            assert_recovers(&mut world, "move-slot 3300 2");
        }
        assert_eq!(world.ask("acknowledged").unwrap(), "40000");
        assert_eq!(world.findings(), Default::default());
    }
}

#[test]
fn compacted_etcd_is_bounded_while_a_member_is_down() {
    let (mut world, mut revision) = (capped(System::Etcd), 0);
    world.act("crash 3").unwrap();
    world.run_for(10 * SECOND);
    assert_bounded(70, || {
        (0..100).for_each(|_| post(&mut world, "put", r#"{"key":"YQ==","value":"MQ=="}"#));
        revision += 100;
        post(&mut world, "compaction", &format!(r#"{{"revision":{revision}}}"#));
    });
    assert_recovers(&mut world, "restart 3");
    let (old, _) = world.fail_over(None).unwrap();
    assert_recovers(&mut world, &format!("restart {old}"));
}

#[test]
fn lost_writes_are_counted_after_they_are_forgotten() {
    let mut world = capped(System::Sentinel);
    increment(&mut world, "n", 2_000);
    world.run_for(SECOND);
    world.act("partition 1 | 2 3 4 5 6").unwrap();
    increment(&mut world, "n", 6_000);
    world.run_for(30 * SECOND);
    assert_recovers(&mut world, "heal");
    let lost = world.findings().lost;
    let merged = |line: &String| line.split_once("up to ")?.1.split(' ').next()?.parse::<usize>().ok();
    assert!(lost.len() < 6_000);
    assert_eq!(lost.len() + lost.iter().filter_map(merged).sum::<usize>(), 6_000);
    assert_eq!(world.write_counts(), (6_000, 0));

    let report = world.linked_report("script.txt", None);
    for part in ["partition 1", "old writes are forgotten", "no replay is possible"] {
        assert!(report.contains(part), "{report}");
    }
    assert!(!report.contains("#run="));
    let refusal = World::from_script(&world.to_script()).err().expect("a refusal");
    assert!(refusal.to_string().contains("no replay is possible"));
}

#[test]
fn a_duplicate_write_is_still_reported_after_many_later_writes() {
    let mut world = capped(System::Redis);
    increment(&mut world, "n", 1_500);
    let request = format!("SET n {}\r\n", "v".repeat(500));
    world.act("cut 1 c200").unwrap();
    call(&mut world, "1", &request);
    world.act("heal").unwrap();
    call(&mut world, "1", &request);
    call(&mut world, "1", "DEL n\r\n");
    increment(&mut world, "n", 6_000);
    assert_eq!(world.findings().repeated.len(), 1);
}

#[test]
fn a_replay_is_exempt_from_the_recording_size_limit() {
    let mut world = World::from_script("sentinel\nguest 1 connect 1\nguest 1 close").unwrap();
    assert!(world.run().is_ok());
    let write = GuestAction::Write(vec![0; MAX_RECORDED_BYTES + 1]);
    world.apply(Action::Guest(1, write)).unwrap();
    assert!(world.can_replay());
}
