//! A drill's verdicts on programs with several activities, on services, and on an overloaded machine.

use quorate_simulator::{Drill, DrillRow, DrillVerdict, GuestOutput, MILLISECOND, SECOND, System, Time, World};

use crate::drills::started;

use crate::drills::rerun;

const TICK: Time = 100 * MILLISECOND;
const FOR_EVER: Time = Time::MAX;

/// What a client does after an error, or when its connection closes.
#[derive(Clone, Copy, PartialEq)]
enum Habit {
    /// It finds the right machine.
    Correct,
    /// It connects to its first machine again.
    SameMachine,
    GiveUp,
    /// It recovers, and stops for good this long afterwards.
    DiesAfter(Time),
}

/// One client of a program. In `request`, `#` stands for a counter, and `?` for a word that differs each time.
#[derive(Clone)]
struct Client {
    request: &'static str,
    habit: Habit,
    /// `None` for a listener, which sends its request once on each connection.
    period: Option<Time>,
    start: Time,
    end: Time,
    limit: u64,
    /// Whether it closes its connection after each reply.
    reconnects: bool,
    machine: u64,
    link: Option<u64>,
    sent: u64,
    done: u64,
    is_waiting: bool,
    due: Time,
}

fn client(request: &'static str, habit: Habit) -> Client {
    let listens = request.contains("SUBSCRIBE") || request.starts_with("BLPOP");
    Client {
        request,
        habit,
        period: (!listens).then_some(TICK),
        start: 0,
        end: FOR_EVER,
        limit: u64::MAX,
        reconnects: false,
        machine: 1,
        link: None,
        sent: 0,
        done: 0,
        is_waiting: false,
        due: 0,
    }
}

fn correct(request: &'static str) -> Client {
    client(request, Habit::Correct)
}

impl Client {
    fn during(self, start: Time, end: Time) -> Self {
        Self { start, end, ..self }
    }

    fn every(self, period: Time) -> Self {
        let period = Some(period);
        Self { period, ..self }
    }

    fn send(&mut self, world: &mut World, time: Time) {
        if self.is_waiting && self.period.is_some() {
            self.fail(world, time, None);
        }
        let is_active = (self.start..self.end).contains(&time) && self.done < self.limit;
        if !is_active && let Some(link) = self.link.take() {
            world.disconnect(link).unwrap();
        }
        if !is_active || time < self.due || (self.period.is_none() && self.link.is_some()) {
            return;
        }
        let link = *self
            .link
            .get_or_insert_with(|| world.connect(&self.machine.to_string()).unwrap());
        let word = String::from_iter(self.sent.to_string().bytes().map(|digit| char::from(digit + 55)));
        let request = self.request.replace('#', &self.sent.to_string()).replace('?', &word);
        world.write(link, format!("{request}\r\n").as_bytes()).unwrap();
        self.sent += 1;
        self.is_waiting = true;
        self.due = time + self.period.unwrap_or(0);
    }

    fn receive(&mut self, world: &mut World, output: &GuestOutput, time: Time) {
        match output {
            GuestOutput::Data(link, bytes) if Some(*link) == self.link => {
                let reply = String::from_utf8_lossy(bytes);
                self.is_waiting = false;
                match reply.lines().find(|line| line.starts_with('-')) {
                    Some(error) => self.fail(world, time, error.strip_prefix("-MOVED ")),
                    None => self.done += 1,
                }
                if let Some(link) = self.link.take_if(|_| self.reconnects) {
                    world.disconnect(link).unwrap();
                }
            }
            GuestOutput::Closed(link) if Some(*link) == self.link => self.fail(world, time, None),
            _ => {}
        }
    }

    fn fail(&mut self, world: &mut World, time: Time, redirect: Option<&str>) {
        self.is_waiting = false;
        world.disconnect(self.link.take().unwrap()).unwrap();
        match self.habit {
            Habit::SameMachine => return,
            Habit::GiveUp => self.end = 0,
            Habit::DiesAfter(delay) => self.end = time + delay,
            Habit::Correct => {}
        }
        self.due = 0;
        self.machine = self.machine % world.node_count().min(3) + 1;
        if let Some(address) = redirect {
            self.machine = address.rsplit(['.', ':']).nth(1).unwrap().parse().unwrap();
            self.sent -= 1;
        }
    }
}

/// Runs clients for `duration`, or until `stops` returns true. Returns the time that has passed.
fn run(world: &mut World, clients: &[Client], duration: Time, mut stops: impl FnMut(&mut World) -> bool) -> Time {
    let (mut clients, start) = (clients.to_vec(), world.now());
    while world.now() - start < duration && !stops(world) {
        let time = world.now() - start;
        clients.iter_mut().for_each(|client| client.send(world, time));
        world.serve_guests(TICK, 0);
        while let Some(output) = world.poll_guests() {
            clients
                .iter_mut()
                .for_each(|client| client.receive(world, &output, time));
        }
    }
    world.now() - start
}

fn plan(system: System, clients: &[Client], seconds: Time) -> Drill {
    let mut probe = started(system, 1);
    run(&mut probe, clients, seconds * SECOND, |_| false);
    Drill::new(&probe).unwrap()
}

fn judge(drill: &mut Drill, system: System, incident: &str, clients: &[Client], seconds: Time) -> DrillRow {
    for index in 0..drill.runs(incident) {
        let mut world = started(system, 1);
        drill.plan_run(&mut world, incident, index).unwrap();
        run(&mut world, clients, seconds * SECOND, |_| false);
        drill.finished(&world, None, rerun).unwrap();
    }
    drill
        .rows()
        .iter()
        .find(|row| row.incident == incident)
        .unwrap()
        .clone()
}

/// Drills a program that ends after `seconds`.
fn row(system: System, incident: &str, clients: &[Client], seconds: Time) -> DrillRow {
    judge(&mut plan(system, clients, seconds), system, incident, clients, seconds)
}

/// Drills a program that never ends. Returns its row, and the time for which its run with the incident lasted.
fn service_row(system: System, incident: &str, clients: &[Client]) -> (DrillRow, Time) {
    let [mut probe, mut world] = [1, 1].map(|seed| started(system, seed));
    run(&mut probe, clients, 300 * SECOND, |world| {
        world.drill_sees_service(20 * SECOND)
    });
    probe.drill_stop();
    let mut drill = Drill::new(&probe).unwrap();
    drill.plan(&mut world, incident).unwrap();
    let time = run(&mut world, clients, 300 * SECOND, |world| world.drill_has_verdict());
    world.drill_stop();
    world.serve_guests(10 * SECOND, 0);
    (drill.finished(&world, None, rerun).unwrap(), time)
}

#[track_caller]
fn assert_failed(row: &DrillRow, explanation: &str) {
    assert!(
        row.verdict == DrillVerdict::Failed && row.explanation.starts_with(explanation),
        "{row:?}"
    );
}

#[track_caller]
fn assert_passed(row: &DrillRow) {
    assert_eq!(row.verdict, DrillVerdict::Passed, "{row}");
}

#[test]
fn activities_are_told_apart_by_command_and_shape_and_exclude_the_start_and_the_end() {
    let clients = [
        correct("SET job:#:log 1"),
        correct("SET celery-task-meta-#-f00 1"),
        correct("GET user:?"),
        correct("MULTI\r\nINCR 10.0.0.#:hits\r\nEXEC"),
        correct("DEL lock").every(6 * SECOND),
        correct("SUBSCRIBE news"),
        correct("BLPOP jobs 0"),
        correct("PING"),
        correct("EVAL return 1 queue"),
        correct("EVAL return; 1 queue"),
        correct("SET config 1").during(0, 2 * SECOND),
        correct("LLEN results").during(28 * SECOND, FOR_EVER),
    ];
    assert_eq!(
        plan(System::Redis, &clients, 30).activities().join(", "),
        "BLPOP jobs, DEL lock, GET user:*, INCR *:hits, SET celery-task-meta-*, SET job:*:log, SUBSCRIBE news, \
         the script 63143b queue, the script 8ed852 queue"
    );
}

#[test]
fn a_correct_client_does_not_hide_a_broken_one() {
    let stuck = client("RPUSH orders 1", Habit::SameMachine);
    for other in ["INCR requests", "RPUSH orders 2", "SUBSCRIBE news"] {
        for clients in [[stuck.clone(), correct(other)], [correct(other), stuck.clone()]] {
            let expected = "RPUSH orders got READONLY from machine 1 until the end";
            assert_failed(&row(System::Sentinel, "demotion", &clients, 30), expected);
            assert_failed(&service_row(System::Sentinel, "demotion", &clients).0, expected);
        }
    }
}

#[test]
fn a_listener_that_does_not_return_fails_beside_a_working_producer() {
    for (request, name) in [("SUBSCRIBE news", "SUBSCRIBE news"), ("BLPOP jobs 0", "BLPOP jobs")] {
        let mut clients = vec![correct("PUBLISH news 1"), client(request, Habit::GiveUp)];
        let expected = format!("{name} did not reach a working server again");
        assert_failed(&row(System::Managed, "planned-failover", &clients, 30), &expected);
        clients.push(correct(request));
        let expected = format!("{name} had 1 of its 2 listeners until the end");
        assert_failed(&row(System::Sentinel, "master-dies", &clients, 30), &expected);
    }
}

#[test]
fn an_incident_waits_for_an_activity_that_starts_slowly() {
    let late = client("RPUSH orders 1", Habit::SameMachine).during(40 * SECOND, FOR_EVER);
    let readiness_check = correct("RPUSH orders 0").during(0, 3 * TICK);
    for early in [correct("PING").during(0, TICK), readiness_check, correct("INCR n")] {
        let row = row(System::Sentinel, "master-dies", &[early, late.clone()], 70);
        assert_failed(&row, "RPUSH orders got no reply from machine 1");
    }
    let clients = [correct("INCR n"), late.during(15 * SECOND, FOR_EVER)];
    assert_failed(
        &service_row(System::Sentinel, "master-dies", &clients).0,
        "RPUSH orders",
    );
}

#[test]
fn an_activity_that_stops_soon_after_its_recovery_fails() {
    let clients = [correct("INCR n"), client("SET k 1", Habit::DiesAfter(2 * SECOND))];
    let expected = "SET k worked after the incident, but not in the last";
    assert_failed(&row(System::Sentinel, "master-dies", &clients, 40), expected);
    assert_failed(&service_row(System::Sentinel, "master-dies", &clients).0, expected);
}

#[test]
fn an_activity_that_has_only_slowed_down_is_not_called_stopped() {
    let dead = client("SUBSCRIBE news", Habit::GiveUp);
    let mut drill = plan(System::Sentinel, &[dead.clone(), correct("INCR n")], 30);
    let slowed = correct("INCR n").during(14 * SECOND, FOR_EVER).every(9 * SECOND);
    let clients = [dead, correct("INCR n").during(0, 3 * SECOND), slowed];
    let row = judge(&mut drill, System::Sentinel, "idle-restart", &clients, 30);
    assert!(
        row.verdict == DrillVerdict::Failed && !row.explanation.contains("INCR"),
        "{row}"
    );
}

#[test]
fn a_service_is_stopped_soon_after_it_has_recovered() {
    let clients = [correct("INCR n"), correct("SUBSCRIBE news")];
    for incident in ["master-dies", "idle-restart", "proxy-outage", "demotion"] {
        let (row, time) = service_row(System::Sentinel, incident, &clients);
        assert_passed(&row);
        assert!((12 * SECOND..30 * SECOND).contains(&time), "{incident} {time}");
    }
}

#[test]
fn an_idle_consumer_and_a_finished_job_raise_no_alarm() {
    let job = Client {
        limit: 100,
        ..correct("RPUSH results 1")
    };
    let brief = correct("RPUSH results 1").during(0, 15 * SECOND);
    for clients in [
        vec![correct("BLPOP jobs 0")],
        vec![correct("BLPOP jobs 0"), job],
        vec![brief],
    ] {
        assert_passed(&row(System::Sentinel, "master-dies", &clients, 39));
    }
}

#[test]
fn commands_without_a_slot_may_recover_on_any_node() {
    let clients = [correct("PUBLISH news 1"), correct("SUBSCRIBE news")];
    assert_passed(&row(System::Cluster, "master-dies", &clients, 30));
}

#[test]
fn keys_on_other_shards_do_not_hide_one_that_is_lost() {
    let spread = ["SET k:3 1", "SET k:2 1", "SET k:1 1"];
    let mut clients = spread.map(correct);
    assert_passed(&row(System::Cluster, "master-dies", &clients, 30));
    assert_passed(&row(System::Cluster, "slot-move", &clients, 30));
    let on_first = spread.map(|request| quorate::cluster::key_slot(&request.as_bytes()[4..7]) < 5461);
    clients[on_first.iter().position(|is| *is).unwrap()].habit = Habit::SameMachine;
    assert_failed(
        &row(System::Cluster, "master-dies", &clients, 30),
        "SET k:* on shard 1 got no reply",
    );
}

#[test]
fn an_incident_hits_each_shard_that_has_an_activity_of_its_own() {
    for (broken, machine) in [("SET b 1", 1), ("SET c 1", 2), ("SET a 1", 3)] {
        let stuck = Client {
            machine,
            ..client(broken, Habit::SameMachine)
        };
        let clients = [correct("INCR {a}n"), correct("INCR {b}n"), correct("GET {b}n"), stuck];
        let mut drill = plan(System::Cluster, &clients, 30);
        assert_failed(
            &judge(&mut drill, System::Cluster, "master-dies", &clients, 30),
            &broken[..5],
        );
        assert_eq!((drill.rows().len(), drill.runs("long-outage")), (1, 1));
    }
    assert_eq!(plan(System::Cluster, &[correct("SET k:# 1")], 30).runs("restart"), 1);
}

#[test]
fn a_key_with_the_id_of_a_process_may_be_on_another_shard_in_each_run() {
    let mut drill = plan(System::Cluster, &[correct("SET worker:1 1")], 30);
    for request in ["SET worker:2 1", "SET worker:3 1", "SET worker:4 1"] {
        let row = judge(&mut drill, System::Cluster, "restart", &[correct(request)], 30);
        assert_passed(&row);
        assert!(row.recovery_ms >= Some(3_000));
    }
}

#[test]
fn a_drill_passes_only_if_every_incident_that_applies_was_judged() {
    let clients = [correct("SET k:# 1")];
    let mut drill = plan(System::Cluster, &clients, 15);
    assert!(!judge(&mut drill, System::Cluster, "slot-move", &clients, 15).applies);
    assert_eq!(drill.verdict(), DrillVerdict::Inconclusive);
    judge(&mut drill, System::Cluster, "restart", &clients, 15);
    assert_eq!(drill.verdict(), DrillVerdict::Passed, "{drill}");
    let row = judge(&mut drill, System::Cluster, "long-outage", &clients, 15);
    assert_eq!(drill.verdict(), DrillVerdict::Inconclusive);
    assert!(row.remedy.unwrap().ends_with("for 60 seconds"), "{drill}");
    assert!(drill.to_string().contains("1 inconclusive, 1 inapplicable"));
}

#[test]
fn a_program_that_fails_before_its_incident_is_not_judged() {
    let mut drill = plan(System::Redis, &[correct("INCR n")], 10);
    let mut world = started(System::Redis, 1);
    drill.plan(&mut world, "restart").unwrap();
    let row = drill.finished(&world, Some("port taken".into()), rerun).unwrap();
    assert_eq!(row.verdict, DrillVerdict::Inconclusive);
    assert!(row.explanation.ends_with("waited for INCR n"));
}

#[test]
fn a_stall_of_the_machine_fails_no_program() {
    let clients = [correct("INCR n")];
    let mut drill = plan(System::Sentinel, &clients, 30);
    for failure in [None, Some("timed out".to_string())] {
        let mut world = started(System::Sentinel, 1);
        drill.plan(&mut world, "restart").unwrap();
        run(&mut world, &clients, 4 * SECOND, |_| false);
        world.keep_time(40 * SECOND, false);
        let row = drill.finished(&world, failure, rerun).unwrap();
        assert!(
            row.verdict == DrillVerdict::Inconclusive && row.explanation.contains("overloaded"),
            "{row}"
        );
    }
}

#[test]
fn a_service_that_exits_without_an_error_has_failed() {
    let (clients, mut probe) = ([correct("INCR n")], started(System::Sentinel, 1));
    run(&mut probe, &clients, 20 * SECOND, |_| false);
    probe.drill_stop();
    // The second run lasts longer than the one without faults was observed.
    for seconds in [3, 25] {
        let row = judge(
            &mut Drill::new(&probe).unwrap(),
            System::Sentinel,
            "restart",
            &clients,
            seconds,
        );
        assert_eq!(row.verdict, DrillVerdict::Failed);
        assert!(row.failure.unwrap().contains("exited with the code 0"));
    }
}

/// Repeats a work command that takes a second, and `succeeds` or not, beside a service that keeps working.
fn give_work(world: &mut World, turns: usize, succeeds: bool) {
    for _ in 0..turns {
        let may_start = world.drill_work_started();
        run(world, &[correct("INCR n").every(FOR_EVER / 2)], SECOND, |_| false);
        if may_start {
            world.drill_work_finished(succeeds);
        }
    }
}

/// Returns the drill of a service that is given work, and a world in which `incident` is planned.
fn plan_with_work(incident: &str) -> (Drill, World) {
    let [mut probe, mut world] = [1, 1].map(|seed| started(System::Sentinel, seed));
    give_work(&mut probe, 20, true);
    probe.drill_stop();
    let drill = Drill::new(&probe).unwrap();
    drill.plan(&mut world, incident).unwrap();
    (drill, world)
}

#[test]
fn work_that_keeps_failing_fails_the_run_although_the_requests_recover() {
    let (mut drill, mut world) = plan_with_work("half-open");
    give_work(&mut world, 8, true);
    give_work(&mut world, 100, false);
    world.drill_stop();
    let row = drill.finished(&world, None, rerun).unwrap();
    assert_failed(&row, "the work command failed until the end");
}

#[test]
fn work_pauses_only_for_the_restart_that_finds_the_service_idle() {
    for (incident, is_paused) in [("idle-restart", true), ("restart", false)] {
        let (_, mut world) = plan_with_work(incident);
        let mut has_waited = false;
        for _ in 0..100 {
            let may_start = world.drill_work_started();
            has_waited |= !may_start;
            let clients = Vec::from_iter(may_start.then(|| correct("INCR n")));
            run(&mut world, &clients, TICK, |_| false);
            if may_start {
                world.drill_work_finished(true);
            }
        }
        assert_eq!(has_waited, is_paused, "{incident}");
    }
}

#[test]
fn errors_that_silence_follows_are_not_said_to_last_and_get_the_advice_for_a_backoff() {
    let stuck = client("RPUSH orders 1", Habit::SameMachine);
    let clients = [stuck.clone()];
    let failure = row(System::Sentinel, "demotion", &clients, 40).failure;
    assert!(!failure.unwrap().contains("work for longer"));
    let mut drill = plan(System::Sentinel, &clients, 40);
    let row = judge(
        &mut drill,
        System::Sentinel,
        "demotion",
        &[stuck.during(0, 15 * SECOND)],
        40,
    );
    assert_failed(&row, "RPUSH orders got READONLY from machine 1, and did not work again");
    assert!(row.failure.unwrap().contains("work for longer"));
}

#[test]
fn work_that_slows_down_and_fails_a_few_times_is_no_failure() {
    let work = |world: &mut World, seconds: Time, succeeds: bool| {
        world.drill_work_started();
        run(
            world,
            &[correct("INCR n").every(FOR_EVER / 2)],
            seconds * SECOND,
            |_| false,
        );
        world.drill_work_finished(succeeds);
    };
    let [mut probe, mut world] = [1, 1].map(|seed| started(System::Sentinel, seed));
    (0..20).for_each(|_| work(&mut probe, 1, true));
    probe.drill_stop();
    let mut drill = Drill::new(&probe).unwrap();
    drill.plan(&mut world, "half-open").unwrap();
    (0..12).for_each(|turn| work(&mut world, 1, turn != 8 && turn != 10));
    (0..10).for_each(|_| work(&mut world, 9, true));
    world.drill_stop();
    assert_passed(&drill.finished(&world, None, rerun).unwrap());
}

#[test]
fn a_key_that_changes_with_the_time_may_move_to_another_shard() {
    let keys = ["INCR rate:1", "INCR rate:2", "INCR rate:3", "INCR rate:4"];
    let slot = |request: &str| quorate::cluster::key_slot(&request.as_bytes()[5..]);
    let other = keys
        .into_iter()
        .find(|key| slot(key) / 5462 != slot(keys[0]) / 5462)
        .unwrap();
    let mut drill = plan(System::Cluster, &[correct(keys[0])], 40);
    let clients = [
        correct(keys[0]).during(0, 10 * SECOND),
        correct(other).during(10 * SECOND, FOR_EVER),
    ];
    for incident in ["restart", "slot-move"] {
        assert_passed(&judge(&mut drill, System::Cluster, incident, &clients, 40));
    }
}

#[test]
fn a_new_key_may_replace_its_sibling_but_another_database_or_group_does_not() {
    let replaced = |before: &'static str, after: &'static str| {
        let mut drill = plan(System::Sentinel, &[correct(before)], 30);
        let clients = [
            client(before, Habit::GiveUp),
            correct(after).during(5 * SECOND, FOR_EVER),
        ];
        judge(&mut drill, System::Sentinel, "idle-restart", &clients, 30)
    };
    assert_passed(&replaced("SET status:alpha 1", "SET status:beta 1"));
    assert_failed(
        &replaced("SELECT 5\r\nINCR orders", "INCR orders"),
        "INCR orders in database 5",
    );
    let groups = [
        correct("XREADGROUP GROUP a c STREAMS jobs >"),
        correct("XREADGROUP GROUP b c STREAMS jobs >"),
    ];
    let setup = correct("XGROUP CREATE jobs a $ MKSTREAM\r\nXGROUP CREATE jobs b $").during(0, TICK);
    let drill = plan(System::Sentinel, &[&[setup], &groups[..]].concat(), 10);
    assert_eq!(drill.activities(), ["XREADGROUP jobs a", "XREADGROUP jobs b"]);
}

#[test]
fn an_incident_starts_on_the_request_of_a_slow_timer() {
    let timer = client("SET report 1", Habit::GiveUp).every(9 * SECOND);
    let timer = Client {
        reconnects: true,
        ..timer
    };
    let (row, _) = service_row(System::Sentinel, "restart", &[correct("INCR n"), timer]);
    assert_failed(&row, "SET report");
}

#[test]
fn a_later_phase_that_gets_only_errors_fails_the_run() {
    let load = correct("SCRIPT LOAD return").during(0, TICK);
    let script = correct("EVALSHA 63143b6f8007b98c53ca2149822777b3566f9241 0").during(35 * SECOND, FOR_EVER);
    let script = Client {
        habit: Habit::SameMachine,
        ..script
    };
    let clients = [load, correct("SET k 1").during(0, 35 * SECOND), script];
    let row = row(System::Sentinel, "idle-restart", &clients, 55);
    assert_failed(&row, "the script * got NOSCRIPT from machine 1 until the end");
}

#[test]
fn a_program_that_quits_at_its_first_error_is_told_so() {
    let clients = [correct("INCR n")];
    let row = judge(
        &mut plan(System::Sentinel, &clients, 60),
        System::Sentinel,
        "restart",
        &clients,
        3,
    );
    assert!(row.remedy.unwrap().contains("gives up"));
}

#[test]
fn work_that_never_succeeds_is_not_ignored() {
    let mut probe = started(System::Sentinel, 1);
    run(&mut probe, &[correct("BLPOP jobs 0")], 30 * SECOND, |world| {
        world.drill_work_started();
        world.drill_work_finished(false);
        assert!(!world.drill_sees_service(SECOND));
        false
    });
    assert!(Drill::new(&probe).unwrap_err().contains("work command"));
}

#[test]
fn rare_requests_for_changing_keys_are_judged_on_the_shard_that_is_hit() {
    let [mut probe, mut world] = [1, 1].map(|seed| started(System::Cluster, seed));
    run(
        &mut probe,
        &[correct("SET k:# 1").every(2 * SECOND)],
        30 * SECOND,
        |_| false,
    );
    probe.drill_stop();
    let mut drill = Drill::new(&probe).unwrap();
    drill.plan(&mut world, "master-dies").unwrap();
    // It knows the first masters, and never learns of another.
    for number in 0..100 {
        let key = format!("k:{number}");
        let master = 1 + u64::from(quorate::cluster::key_slot(key.as_bytes())) * 3 / 16_384;
        let link = world.connect(&master.to_string()).unwrap();
        world.write(link, format!("SET {key} 1\r\n").as_bytes()).unwrap();
        world.serve_guests(2 * SECOND, 0);
    }
    let row = drill.finished(&world, None, rerun).unwrap();
    assert_failed(&row, "SET k:* on shard");
}

#[test]
fn ports_stay_open_in_an_outage_behind_a_proxy() {
    let mut world = started(System::Redis, 1);
    world.act("incident proxy-outage").unwrap();
    let link = world.connect("1").unwrap();
    world.serve_guests(SECOND, 0);
    assert_eq!(
        (world.down_machines(), world.poll_guests()),
        (vec![], Some(GuestOutput::Closed(link)))
    );
}

#[test]
fn a_renewal_of_a_key_that_has_expired_is_no_success() {
    let register = correct("SET worker up EX 5").during(0, TICK);
    let renew = correct("EXPIRE worker 5").every(SECOND);
    let clients = [register.clone(), renew.clone()];
    assert_passed(&row(System::Redis, "idle-restart", &clients, 50));
    let expected = "EXPIRE worker got 0 (no such key) from machine 1 until the end";
    assert_failed(&row(System::Redis, "long-outage", &clients, 50), expected);
    let repair = correct("SET worker up EX 5 NX").every(2 * SECOND);
    assert_passed(&row(System::Redis, "long-outage", &[register, renew, repair], 50));
}

#[test]
fn keys_that_end_with_a_number_are_told_apart_by_their_word() {
    let clients = [
        correct("GET queue:s3"),
        correct("GET queue:ec2"),
        correct("GET user#"),
        correct("GET job:abcde#"),
    ];
    assert_eq!(
        plan(System::Redis, &clients, 10).activities(),
        ["GET job:*", "GET queue:ec*", "GET queue:s*", "GET user*"]
    );
}

#[test]
fn a_blocking_read_must_return_to_each_of_its_keys() {
    let both = "BLPOP queue:high queue:low 0";
    let mut drill = plan(System::Sentinel, &[correct(both)], 30);
    let returns_with = |request| {
        [
            client(both, Habit::GiveUp),
            correct(request).during(5 * SECOND, FOR_EVER),
        ]
    };
    let clients = returns_with("BLPOP queue:low queue:high 0");
    assert_passed(&judge(&mut drill, System::Sentinel, "restart", &clients, 30));
    let clients = returns_with("BLPOP queue:high 0");
    let row = judge(&mut drill, System::Sentinel, "idle-restart", &clients, 30);
    assert_failed(&row, "BLPOP queue:low did not reach a working server again");
}

#[test]
fn keyspace_notifications_must_arrive_again() {
    let drill_with = |setup: Client| {
        let listener = client("SUBSCRIBE __keyevent@0__:set", Habit::SameMachine);
        row(System::Redis, "restart", &[setup, listener, correct("SET k 1")], 30)
    };
    let setup = correct("CONFIG SET notify-keyspace-events E$");
    assert_passed(&drill_with(setup.clone()));
    let expected = "the notification set did not arrive again";
    assert_failed(&drill_with(setup.during(0, TICK)), expected);
}

#[test]
fn a_long_observation_does_not_hide_an_activity_that_stops() {
    let clients = [correct("INCR n"), client("SET k 1", Habit::DiesAfter(4 * SECOND))];
    let [mut probe, mut world] = [1, 1].map(|seed| started(System::Sentinel, seed));
    run(&mut probe, &clients, 300 * SECOND, |_| false);
    probe.drill_stop();
    let mut drill = Drill::new(&probe).unwrap();
    drill.plan(&mut world, "idle-restart").unwrap();
    run(&mut world, &clients, 300 * SECOND, |world| world.drill_has_verdict());
    world.drill_stop();
    assert_failed(&drill.finished(&world, None, rerun).unwrap(), "SET k worked");
}
