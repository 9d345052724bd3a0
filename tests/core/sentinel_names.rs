//! One server is one server, under its name, its address, and any spelling of that.

use quorate::resp::Value;
use quorate::sentinel::{EventKind, InstanceKind, Output};

use crate::sentinel_bare::Bare;
use crate::sentinels::{run_id, seat_config};

/// A sentinel whose master is 127.0.0.1:6379. `localhost` is the only name that resolves.
struct Named {
    bare: Bare,
    seen: usize,
    /// The port of each link.
    ports: Vec<(u64, u16)>,
    /// What the servers on 6379 and 6380 add to `INFO`.
    info: [&'static str; 2],
}

impl Named {
    fn new(info: [&'static str; 2]) -> Self {
        let mut config = seat_config(0, 1);
        config.resolve_hostnames = true;
        Self {
            bare: Bare::new(config),
            seen: 0,
            ports: Vec::new(),
            info,
        }
    }

    /// Answers what was asked before this tick, so that each lookup takes time.
    fn run(&mut self, ticks: usize) {
        for _ in 0..ticks {
            let outputs = self.bare.outputs[self.seen..].to_vec();
            self.seen += outputs.len();
            outputs.iter().for_each(|output| self.answer(output));
            self.bare.tick(100);
        }
    }

    fn answer(&mut self, output: &Output) {
        let (sentinel, now) = (&mut self.bare.sentinel, self.bare.now);
        match output {
            Output::Resolve { host } => sentinel.resolved(host, (host == "localhost").then_some("127.0.0.1"), now),
            Output::Connect {
                link,
                address,
                instance,
                ..
            } if *instance != InstanceKind::Sentinel => {
                self.ports.push((*link, address.port));
                _ = sentinel.connected(*link);
            }
            Output::Send { link, argv } => {
                let Some((_, port)) = self.ports.iter().find(|(other, _)| other == link) else {
                    return;
                };
                let reply = match &argv[0][..] {
                    b"INFO" => {
                        let more = self.info[usize::from(port - 6379)].replace(' ', "\r\n");
                        Value::BulkString(format!("run_id:{}\r\n{more}\r\n", run_id(*port)).into())
                    }
                    b"PING" => Value::SimpleString("PONG".into()),
                    _ => Value::SimpleString("OK".into()),
                };
                // The link may have been closed since.
                _ = sentinel.reply(*link, &reply, now);
            }
            _ => {}
        }
    }

    fn replies(&self) -> Vec<String> {
        let replies = self.bare.outputs.iter().filter_map(|output| match output {
            Output::Reply { value, .. } => Some(value.to_string()),
            _ => None,
        });
        replies.collect()
    }
}

const FOLLOWS_BY_NAME: &str = "role:slave master_host:localhost master_port:6379 master_link_status:up";

#[test]
fn a_replica_that_announces_a_name_is_registered_once() {
    let master = "role:master slave0:ip=localhost,port=6380,state=online slave1:ip=nowhere,port=6380,state=online";
    let mut named = Named::new([master, FOLLOWS_BY_NAME]);
    named.run(250);
    assert_eq!(named.bare.events(EventKind::Slave).len(), 1);
    assert_eq!(named.bare.sentinel.status().masters[0].replicas.len(), 1);
}

#[test]
fn a_replica_that_follows_the_master_by_name_is_left_alone() {
    for (info, is_repaired) in [
        (FOLLOWS_BY_NAME, false),
        (
            "role:slave master_host:nowhere master_port:6379 master_link_status:up",
            true,
        ),
    ] {
        let mut named = Named::new(["role:master slave0:ip=127.0.0.1,port=6380,state=online", info]);
        named.run(350);
        assert_eq!(
            !named.bare.events(EventKind::FixSlaveConfig).is_empty(),
            is_repaired,
            "{info}"
        );
    }
}

#[test]
fn a_vote_that_is_asked_for_by_name_waits_for_the_lookup_and_keeps_replies_in_order() {
    let (mut named, candidate) = (Named::new(["role:master", ""]), run_id(9));
    named.bare.ask_as(
        1,
        &[
            "SENTINEL",
            "is-master-down-by-addr",
            "localhost",
            "6379",
            "1",
            &candidate,
        ],
    );
    named.bare.ask_as(1, &["PING"]);
    named.run(2);
    let replies = named.replies();
    assert!(
        replies.len() == 2 && replies[0].contains(&candidate) && replies[1].contains("PONG"),
        "{replies:?}"
    );
}

#[test]
fn monitor_refuses_a_name_that_does_not_resolve() {
    let mut named = Named::new(["role:master", ""]);
    for host in ["nowhere", "localhost"] {
        named.bare.ask_as(1, &["SENTINEL", "MONITOR", host, host, "6380", "1"]);
    }
    named.run(3);
    let replies = named.replies();
    assert!(
        replies[0].contains("Invalid IP address or hostname") && replies[1].contains("OK"),
        "{replies:?}"
    );
}

#[test]
fn spellings_of_an_ipv6_address_are_one_master() {
    let (mut config, candidate) = (seat_config(0, 1), run_id(9));
    config.masters[0].host = "2001:DB8:0:0:0:0:0:1".into();
    let answer = Bare::new(config).ask(&format!(
        "SENTINEL is-master-down-by-addr 2001:db8::1 6379 1 {candidate}"
    ));
    assert!(answer.contains(&candidate), "{answer}");
}
