//! Whatever a guest writes, the world goes on, and its script repeats the run.

use quorate::cluster::CommandInfo;
use quorate_simulator::{GuestOutput, SECOND, World};

#[test]
fn every_command_with_extreme_arguments_is_answered_or_waits() {
    let words = [
        "s",
        "l",
        "z",
        "t",
        "h",
        "0",
        "1",
        "-1",
        "9223372036854775807",
        "-9223372036854775808",
        "nan",
        "\"\"",
        "\"\\xff\\r\\n\"",
        "EX",
        "COUNT",
    ];
    let mut state = 1_u64;
    let mut draw = |below: usize| {
        state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        (state >> 33) as usize % below
    };
    for script in ["sentinel", "cluster\nmasters 1"] {
        let mut start = World::from_script(script).unwrap();
        assert!(start.until("converged == yes", 60 * SECOND).unwrap());
        let link = start.connect("1").unwrap();
        start
            .write(
                link,
                b"SET s 1\r\nRPUSH l 0 1\r\nZADD z 1 1\r\nSADD t 1\r\nHSET h 1 1\r\n",
            )
            .unwrap();
        start.serve_guests(0, SECOND);
        while start.poll_guests().is_some() {}
        for info in CommandInfo::ALL {
            let mut world = start.branch();
            for _ in 0..200 {
                let count = usize::from(info.arity.unsigned_abs()) - 1 + draw(3) * draw(2);
                let args =
                    Vec::from_iter((0..count).map(|place| words[draw(if place == 0 { 10 } else { words.len() })]));
                world
                    .write(
                        link,
                        format!("{} {}\r\n", info.name.replace('|', " "), args.join(" ")).as_bytes(),
                    )
                    .unwrap();
            }
            world.serve_guests(0, SECOND);
            let may_wait = info.name.starts_with(['b', 'w']);
            assert!(world.poll_guests().is_some() || may_wait, "{}", info.name);
        }
    }
}

#[test]
fn a_protocol_error_closes_the_connection_after_earlier_replies() {
    let mut world = World::from_script("sentinel").unwrap();
    let link = world.connect("10.0.0.1:6379").unwrap();
    for byte in b"ECHO \"# %\"\r\n*1\r\n:1\r\n" {
        world.write(link, &[*byte]).unwrap();
    }
    world.serve_guests(0, SECOND);
    let said = b"$3\r\n# %\r\n-ERR Protocol error: expected '$', got ':'\r\n";
    assert_eq!(
        Vec::from_iter(std::iter::from_fn(|| world.poll_guests())),
        [
            GuestOutput::Connected(link),
            GuestOutput::Data(link, said.into()),
            GuestOutput::Closed(link)
        ]
    );
    assert_eq!(
        World::from_script(&world.to_script()).unwrap().run().hash,
        world.state_hash()
    );
    assert!(world.connect("7").is_err() && world.write(2, b"x").is_err());
}

#[test]
fn a_wait_in_a_transaction_counts_the_replicas_with_all_writes_before_multi() {
    let mut world = World::from_script("sentinel").unwrap();
    assert!(world.until("converged == yes", 60 * SECOND).unwrap());
    let last_line = |world: &mut World, machine, commands: &str| {
        let link = world.connect(machine).unwrap();
        world.write(link, commands.as_bytes()).unwrap();
        world.run_for(SECOND / 20);
        let replies = std::iter::from_fn(|| world.poll_guests()).filter_map(|output| match output {
            GuestOutput::Data(_, bytes) => String::from_utf8(bytes).ok(),
            _ => None,
        });
        replies.collect::<String>().lines().last().unwrap().to_owned()
    };
    let wait = "MULTI\nWAIT 3 0\nEXEC\n";
    assert!(last_line(&mut world, "2", wait).starts_with("-ERR WAIT cannot be used with replica"));

    // The sentinels' messages would move the offset.
    for action in ["crash 4", "crash 5", "crash 6"] {
        world.act(action).unwrap();
    }
    world.run_for(2 * SECOND);
    assert_eq!(last_line(&mut world, "1", wait), ":2");
    world.act("partition 1 2 | 3").unwrap();
    assert_eq!(last_line(&mut world, "1", "MULTI\nSET k v\nWAIT 3 0\nEXEC\n"), ":2");
    world.run_for(2 * SECOND);
    assert_eq!(last_line(&mut world, "1", wait), ":1");
}

#[test]
fn a_partitioned_etcd_member_refuses_requests_that_require_a_leader() {
    let mut world = World::from_script("revision\nnodes 3\nrun 5s").unwrap();
    world.run();
    let open = |world: &mut World, path: &str, field: &str| {
        let (link, body) = (
            world.connect("1").unwrap(),
            r#"{"key":"aw==","create_request":{"key":"aw=="}}"#,
        );
        let request = format!(
            "POST /v3/{path} HTTP/1.1\r\n{field}Content-Length: {}\r\n\r\n{body}",
            body.len()
        );
        world.write(link, request.as_bytes()).unwrap();
        link
    };
    let refused_within = |world: &mut World, duration| {
        world.run_for(duration);
        let outputs = std::iter::from_fn(|| world.poll_guests());
        Vec::from_iter(outputs.filter_map(|output| match output {
            GuestOutput::Data(link, bytes) if String::from_utf8_lossy(&bytes).contains("no leader") => Some(link),
            _ => None,
        }))
    };
    let has_leader = "Grpc-Metadata-hasleader: true\r\n";
    let (early, _plain) = (open(&mut world, "watch", has_leader), open(&mut world, "watch", ""));
    assert!(refused_within(&mut world, SECOND).is_empty());
    world.act("partition 1 | 2 3").unwrap();
    assert_eq!(refused_within(&mut world, 10 * SECOND), [early]);
    let late = [
        open(&mut world, "watch", has_leader),
        open(&mut world, "kv/put", has_leader),
    ];
    assert_eq!(refused_within(&mut world, SECOND), late);
}

#[test]
fn a_guest_may_write_anything_to_the_key_of_the_simulated_lock_holders() {
    let mut world = World::from_script("revision\nnodes 3").unwrap();
    world.start_servers();
    let link = world.connect("1").unwrap();
    // In base64, these are `work`, 2 and 1.
    for value in ["Mg==", "MQ=="] {
        let body = format!(r#"{{"key":"d29yaw==","value":"{value}"}}"#);
        let request = format!(
            "POST /v3/kv/put HTTP/1.1\r\nContent-Length: {}\r\n\r\n{body}",
            body.len()
        );
        world.write(link, request.as_bytes()).unwrap();
        world.serve_guests(SECOND, 0);
    }
    assert_eq!(world.ask("value 1 work").unwrap(), "1");
    assert_eq!(world.violations(), []);
}
