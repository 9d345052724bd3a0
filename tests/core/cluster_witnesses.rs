//! The router and `merge` are not misled by one node's wrong view.

use quorate::cluster::{Address, ReadPolicy, Router, RouterConfig, RouterOutput, SlotMap};
use quorate::resp::Value;

/// Returns the view of the node `asked`, from lines of `ID HOST EPOCH SLOTS`.
fn view(asked: &str, lines: &[&str]) -> SlotMap {
    let line = |line: &&str| {
        let [id, host, epoch, slots] = line.splitn(4, ' ').collect::<Vec<_>>()[..] else {
            panic!("{line}")
        };
        let myself = if id == asked { "myself," } else { "" };
        format!("{id} {host}:1@2 {myself}master - 0 0 {epoch} connected {slots}\n")
    };
    SlotMap::from_nodes(
        String::from_iter(lines.iter().map(line)).as_bytes(),
        &Address::new(asked, 1),
    )
    .unwrap()
}

#[test]
fn merge_prefers_the_address_at_which_peers_reach_a_node() {
    let mut views = [
        view("a", &["a old 1 0-9", "b b 2 10"]),
        view("b", &["a new 1 0-9", "b b 2 10"]),
    ];
    for _ in 0..2 {
        let merged = SlotMap::merge(&views).map;
        assert_eq!(merged.node_for_slot(0).unwrap().address, Some(Address::new("new", 1)));
        views.reverse();
    }
}

#[test]
fn merge_trusts_the_nodes_involved_unless_a_third_has_a_later_epoch() {
    let truth = ["a a 1 0-9", "b b 2 10", "c c 3 11"];
    for (rumour, owner) in [("b b 2 0 10", "a"), ("b b 4 0 10", "b")] {
        let merged = SlotMap::merge(&[
            view("a", &truth),
            view("b", &truth),
            view("c", &["a a 1 1-9", rumour, truth[2]]),
        ]);
        assert_eq!(
            (&*merged.map.node_for_slot(0).unwrap().id, merged.outdated),
            (owner, vec![0])
        );
    }
}

#[test]
fn an_empty_map_makes_the_router_ask_each_other_node_once() {
    let seeds = ["removed", "member"].map(|host| Address::new(host, 1)).into();
    let mut router = Router::new(RouterConfig {
        seeds,
        ..RouterConfig::default()
    })
    .unwrap();
    for (now, has_map, expected) in [(0, true, ["removed", "member"]), (60_000, false, ["member", "removed"])] {
        router.tick(now);
        router.refresh(now);
        let mut asked = Vec::new();
        while let Some(output) = router.poll() {
            if let RouterOutput::Refresh { nodes } = output {
                let lines = Vec::from_iter((has_map && nodes[0].host == "member").then_some("a member 1 0-16383"));
                router.topology(view("a", &lines), now);
                asked.push(nodes[0].host.clone());
            }
        }
        assert_eq!(asked, expected);
        assert!(router.map().coverage().is_full());
    }
}

#[test]
fn a_busy_replica_is_rechecked_and_avoided_once_its_link_is_down() {
    let nodes = b"a a:1@2 master - 0 0 1 connected 0-16383\nb b:1@2 slave a 0 0 1 connected";
    let (seeds, reads) = (vec![Address::new("a", 1)], ReadPolicy::RandomReplica);
    let map = SlotMap::from_nodes(nodes, &seeds[0]).unwrap();
    let mut router = Router::new(RouterConfig {
        seeds,
        reads,
        ..RouterConfig::default()
    })
    .unwrap();
    router.learn();
    router.topology(map, 0);
    let unlinked = Value::Array(["slave", "a", "1", "connect"].map(Value::bulk).into());
    for (now, role, expected) in [(0, Value::SimpleError("BUSY".into()), "b"), (2_000, unlinked, "a")] {
        router.submit(&["GET", "k"], now).unwrap();
        let reply = loop {
            match router.poll().unwrap() {
                RouterOutput::Send { id, node, bytes, .. } => {
                    let reply = if bytes.ends_with(b"ROLE\r\n") {
                        role.clone()
                    } else {
                        Value::bulk(node.host)
                    };
                    router.reply(id, reply, now).unwrap();
                }
                RouterOutput::Done { reply, .. } => break reply,
                _ => {}
            }
        };
        assert_eq!(reply, Ok(Value::bulk(expected)));
    }
}
