//! Users, their permissions, and the clients' connections.

use quorate::sentinel::Output;

use crate::sentinel_bare::Bare;
use crate::sentinels::{seat_config, text};

const USERS: [&str; 3] = [
    "user default off",
    "user admin on >root allchannels +@all",
    "user app on >pw resetchannels &+switch-master -@all +subscribe +sentinel|get-master-addr-by-name",
];

fn ask(bare: &mut Bare, client: u64, command: &str) -> String {
    text(&bare.ask_as(client, &command.split(' ').collect::<Vec<_>>())[0])
}

fn closed(bare: &Bare) -> Vec<u64> {
    let clients = bare.outputs.iter().filter_map(|output| match output {
        Output::CloseClient { client } => Some(*client),
        _ => None,
    });
    clients.collect()
}

#[test]
fn a_user_can_run_only_its_commands_and_channels_also_after_a_restart() {
    let first = Bare::with(seat_config(0, 1), &USERS);
    let lines = first.sentinel.lines();
    assert!(!lines.concat().contains("root"), "passwords are stored as hashes");
    let second = Bare::with(seat_config(0, 1), &lines.iter().map(String::as_str).collect::<Vec<_>>());
    for mut bare in [first, second] {
        for (command, start) in [
            ("PING", "-NOAUTH"),
            ("AUTH default pw", "-WRONGPASS"),
            ("AUTH app root", "-WRONGPASS"),
            ("AUTH app pw", "+OK"),
            ("SENTINEL GET-MASTER-ADDR-BY-NAME mymaster", "[\"127.0.0.1\""),
            ("SENTINEL REMOVE mymaster", "-NOPERM"),
            ("SHUTDOWN", "-NOPERM"),
            ("SUBSCRIBE +sdown", "-NOPERM"),
            ("SUBSCRIBE +switch-master", "[\"subscribe\""),
        ] {
            let answer = bare.ask(command);
            assert!(answer.starts_with(start), "{command}: {answer}");
        }
    }
}

#[test]
fn deleting_a_user_closes_its_connections() {
    let mut bare = Bare::with(seat_config(0, 1), &USERS);
    ask(&mut bare, 2, "AUTH app pw");
    bare.ask("AUTH admin root");
    assert_eq!((bare.ask("ACL DELUSER app"), closed(&bare)), ("1".into(), vec![2]));
    // A driver that does not close it must not leave it logged in.
    assert!(ask(&mut bare, 2, "SENTINEL GET-MASTER-ADDR-BY-NAME mymaster").starts_with("-NOAUTH"));
}

#[test]
fn a_bad_rule_changes_nothing() {
    let mut bare = Bare::new(seat_config(0, 1));
    let before = bare.ask("ACL LIST");
    assert!(bare.ask("ACL SETUSER default off +nonsense").starts_with("-ERR"));
    assert_eq!(bare.ask("ACL LIST"), before);
}

#[test]
fn clients_are_listed_limited_and_killed() {
    let mut bare = Bare::with(seat_config(0, 1), &["maxclients 2"]);
    for client in 1..=3 {
        bare.sentinel.accepted(client, &format!("10.0.0.9:{client}"), 0);
    }
    ask(&mut bare, 2, "CLIENT SETNAME worker");
    assert_eq!(closed(&bare), [3]);
    let list = bare.ask("CLIENT LIST");
    assert!(
        list.lines().count() == 2 && list.contains("id=2 addr=10.0.0.9:2 name=worker "),
        "{list}"
    );
    assert_eq!(bare.ask("CLIENT KILL ADDR 10.0.0.9:2"), "1");
    assert_eq!(closed(&bare), [3, 2]);
    assert!(bare.ask("INFO clients").contains("connected_clients:1\r\nmaxclients:2"));
}

#[test]
fn shutdown_abort_does_not_exit() {
    let mut bare = Bare::new(seat_config(0, 1));
    assert!(bare.ask("SHUTDOWN ABORT").starts_with("-ERR No shutdown in progress"));
    assert!(!bare.outputs.iter().any(|output| matches!(output, Output::Exit { .. })));
}
