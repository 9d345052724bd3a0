//! Our node as a member of a real cluster: the example in `examples/cluster-node` as a process among `redis-server`s.
//!
//! Of three masters one is ours, so that nothing comes about by a majority without it when another is down. Nothing here waits for a
//! time to pass, but for conditions.

use std::collections::BTreeMap;
use std::io::{Read, Write};
use std::net::TcpStream;
use std::process::Command;

use quorate::cluster::bus::{Body, BusDecoder, Header, Message, MessageFlags, NodeFlags, NodeId, Ping, SlotSet};
use quorate::cluster::{key_slot, tag_for_slot};
use quorate_live::port;
use quorate_live::sentinels::{Process, until};

/// The places of the nodes: three masters, and a real replica of one of them.
const OURS: usize = 0;
const FIRST: usize = 1;
const SECOND: usize = 2;
const REPLICA: usize = 3;

struct Group {
    nodes: Vec<Process>,
    ids: Vec<String>,
}

impl Group {
    /// A cluster in which the replica is `master`'s. It works when this returns.
    fn start(node_timeout: u32, master: usize) -> Self {
        let mut nodes = vec![Process::our_node(node_timeout)];
        nodes.extend((FIRST..=REPLICA).map(|_| Process::real_node(node_timeout)));
        let ids = nodes.iter().map(Process::node_id).collect();
        let group = Self { nodes, ids };
        for (place, range) in [(OURS, "10923 16383"), (FIRST, "0 5460"), (SECOND, "5461 10922")] {
            group.tell(place, &format!("CLUSTER ADDSLOTSRANGE {range}"));
            group.tell(place, &format!("CLUSTER SET-CONFIG-EPOCH {}", place + 1));
        }
        // Ours is met by one, and meets the others.
        for (from, to) in [(FIRST, OURS), (OURS, SECOND), (OURS, REPLICA)] {
            group.tell(from, &format!("CLUSTER MEET 127.0.0.1 {}", group.nodes[to].port));
        }
        until("all know each other", || {
            let knows_all = |node: &Process| node.members().keys().eq(group.nodes[OURS].members().keys());
            group.nodes.iter().all(knows_all) && group.nodes[OURS].members().len() == group.nodes.len()
        });
        group.tell(REPLICA, &format!("CLUSTER REPLICATE {}", group.ids[master]));
        group.settled();
        group
    }

    fn tell(&self, place: usize, command: &str) {
        assert_eq!(self.nodes[place].say(command), r#""OK""#, "{command}");
    }

    /// Waits until the cluster works, and all that run say the same of it, word for word.
    fn settled(&self) {
        until("all agree that all is well", || {
            let running: Vec<&Process> = self.nodes.iter().filter(|node| node.is_there()).collect();
            let views: Vec<_> = running
                .iter()
                .map(|node| (self.running_members(node), node.slots()))
                .collect();
            let well = |member: &String| member.contains(" connected") && !member.contains("fail");
            running.iter().all(|node| node.fields("CLUSTER INFO")["cluster_state"] == "ok")
                && views.iter().all(|view| *view == views[0])
                && views[0].0.values().all(well)
                // Replicas are told of once they have something of their master's.
                && views[0].0.values().filter(|member| member.contains("slave")).count() == replicas_told(&views[0].1)
        });
    }

    /// What a node says of those that run.
    fn running_members(&self, node: &Process) -> BTreeMap<String, String> {
        let mut members = node.members();
        members.retain(|id, _| {
            self.ids
                .iter()
                .zip(&self.nodes)
                .any(|(known, node)| known == id && node.is_there())
        });
        members
    }

    /// What one node takes another for: its flags, its master and its slots.
    fn view(&self, of: usize, by: usize) -> String {
        self.nodes[by].members().remove(&self.ids[of]).unwrap_or_default()
    }

    /// Waits until those two take a node for a master with slots.
    fn wait_for_master(&self, of: usize, by: [usize; 2]) {
        until("it is a master", || {
            by.iter().all(|by| {
                let view = self.view(of, *by);
                view.contains(" master - ") && view.contains("connected ")
            })
        });
    }

    /// How many votes our node has given since it started.
    fn votes(&self) -> u32 {
        let info = self.nodes[OURS].fields("CLUSTER INFO");
        info.get("cluster_stats_messages_auth-ack_sent")
            .map_or(0, |count| count.parse().expect("a number"))
    }

    /// The epoch of the last vote in our node's file.
    fn last_vote(&self) -> u64 {
        let file = self.nodes[OURS].read("nodes.conf");
        let epoch = file.trim().rsplit(' ').next().expect("the last word");
        epoch.parse().expect("a number")
    }

    /// Asks our node for its vote, as the replica at that place would in a failover that somebody asked for. All that the request
    /// says but the epoch is true.
    fn ask_vote(&self, replica: usize, epoch: u64) {
        let view = self.view(replica, OURS);
        let words: Vec<&str> = view.split(' ').collect();
        let master = words[2];
        let place = self.ids.iter().position(|id| id == master).expect("a node of ours");
        let slots = self.view(place, OURS);
        let slots = slots.split(' ').skip(5).flat_map(|range| {
            let (first, last) = range.split_once('-').unwrap_or((range, range));
            first.parse::<u16>().expect("a slot")..=last.parse().expect("a slot")
        });
        let mut header = Header::new(NodeId::parse(&self.ids[replica]).expect("a name"));
        header.flags = NodeFlags::MYSELF.with(NodeFlags::REPLICA);
        header.replica_of = NodeId::parse(master);
        header.slots = slots.collect::<SlotSet>();
        header.current_epoch = epoch;
        header.config_epoch = words[3].parse().expect("a number");
        header.port = self.nodes[replica].port;
        header.bus_port = header.port + 10_000;
        let ping = Message {
            header: header.clone(),
            body: Body::Ping(Ping::default()),
        };
        header.message_flags.set(MessageFlags::FORCE_ACK);
        let body = Body::AuthRequest;
        let mut socket = TcpStream::connect(("127.0.0.1", self.nodes[OURS].port + 10_000)).expect("it listens");
        let bytes = [Message { header, body }.encode(), ping.encode()].concat();
        socket.write_all(&bytes).expect("it reads");
        // What is behind the request is answered, so the request has been dealt with.
        let (mut decoder, mut bytes) = (BusDecoder::default(), [0; 4_096]);
        while decoder.poll().expect("messages").is_none() {
            let count = socket.read(&mut bytes).expect("it answers");
            assert!(count > 0, "it closed the connection");
            decoder.feed(&bytes[..count]);
        }
    }
}

fn replicas_told(slots: &[String]) -> usize {
    let replicas = slots.iter().flat_map(|range| range.split("127.0.0.1").skip(2));
    let mut replicas: Vec<&str> = replicas.collect();
    replicas.sort_unstable();
    replicas.dedup();
    replicas.len()
}

fn redis_cli(arguments: &str) -> String {
    let output = Command::new("redis-cli")
        .args(arguments.split(' '))
        .output()
        .expect("redis-cli starts");
    let text = String::from_utf8_lossy(&output.stdout).into_owned();
    assert!(output.status.success(), "redis-cli {arguments}\n{text}");
    text
}

#[test]
fn our_node_joins_a_real_cluster_and_tracks_slot_moves() {
    if port("cluster_seat").is_none() {
        return;
    }
    // So long that nobody is suspected for being slow on a busy machine.
    let group = Group::start(10_000, FIRST);
    let ours = &group.nodes[OURS];
    for node in &group.nodes {
        let report = redis_cli(&format!("--cluster check 127.0.0.1:{}", node.port));
        assert!(report.contains("[OK] All 16384 slots covered"), "{report}");
    }

    let heard = || {
        ours.fields("CLUSTER INFO")["cluster_stats_messages_ping_received"]
            .parse::<u32>()
            .expect("a number")
    };
    let before = heard();
    until("it has been pinged again and again", || {
        for by in FIRST..=REPLICA {
            let view = group.view(OURS, by);
            assert!(
                view.contains(" master - ") && view.contains(" connected"),
                "{by} takes it for {view}"
            );
        }
        heard() > before + 8
    });

    // Keys go from one real node to the other; slots without keys to ours, and from there to a real one.
    for slot in 0..3 {
        let key = format!("{{{}}}", &*tag_for_slot(slot).expect("a slot"));
        assert_eq!(key_slot(key.as_bytes()), slot);
        group.tell(FIRST, &format!("SET {key} value"));
    }
    for (from, to, count) in [(FIRST, SECOND, 5), (FIRST, OURS, 4), (OURS, SECOND, 2)] {
        let report = redis_cli(&format!(
            "--cluster reshard 127.0.0.1:{} --cluster-from {} --cluster-to {} --cluster-slots {count} --cluster-yes",
            ours.port, group.ids[from], group.ids[to]
        ));
        assert!(report.contains("Moving slot"), "{report}");
        // It moves nothing while the nodes disagree, and replicas hear of a move by gossip alone.
        group.settled();
    }
    let owns =
        |place: usize, slots: &str| assert!(group.view(place, OURS).ends_with(slots), "{}", group.view(place, OURS));
    owns(OURS, " 7-8 10923-16383");
    owns(FIRST, " 9-5460");
    owns(SECOND, " 0-6 5461-10922");
    // Whoever looks for a key is sent on.
    let moved = format!("!\"MOVED 0 127.0.0.1:{}\"", group.nodes[SECOND].port);
    assert_eq!(
        ours.say(&format!("GET {{{}}}", &*tag_for_slot(0).expect("a slot"))),
        moved
    );
}

#[test]
fn a_plan_moves_slots_to_and_from_our_node() {
    if port("cluster_seat").is_none() {
        return;
    }
    let group = Group::start(10_000, FIRST);
    for (slot, from, to) in [(16_383, OURS, FIRST), (0, FIRST, OURS)] {
        // The slots are empty, so no key has to move.
        let (source, target) = (&group.ids[from], &group.ids[to]);
        group.tell(to, &format!("CLUSTER SETSLOT {slot} IMPORTING {source}"));
        group.tell(from, &format!("CLUSTER SETSLOT {slot} MIGRATING {target}"));
        for index in [from, to, SECOND] {
            group.tell(index, &format!("CLUSTER SETSLOT {slot} NODE {target}"));
        }
        group.settled();
    }
    assert!(group.view(OURS, SECOND).ends_with(" 0 10923-16382"));
    assert!(group.view(FIRST, SECOND).ends_with(" 1-5460 16383"));
}

#[test]
fn our_node_reports_a_failure_and_votes_once_per_epoch() {
    if port("cluster_seat").is_none() {
        return;
    }
    let mut group = Group::start(1_500, FIRST);
    assert_eq!(group.nodes[SECOND].fields("CLUSTER INFO")["cluster_size"], "3");
    let before = group.last_vote();
    group.nodes[FIRST].kill();
    // Two masters of three are left: a majority needs both, to say that the third failed and to vote for its replica.
    let reports = format!("CLUSTER COUNT-FAILURE-REPORTS {}", group.ids[FIRST]);
    until("its report is counted", || {
        // Valkey drops the reports on a node when it marks the node as failed.
        match quorate_live::version().starts_with("Valkey") {
            true => group.view(FIRST, SECOND).contains("master,fail "),
            false => group.nodes[SECOND].say(&reports) == "1",
        }
    });
    group.wait_for_master(REPLICA, [OURS, SECOND]);
    group.settled();
    assert!(group.nodes[REPLICA].log().contains("Failover election won"));
    let epoch = group.last_vote();
    assert!(epoch > before, "{epoch}");
    assert!(
        group.view(REPLICA, SECOND).contains(&format!(" - {epoch} ")),
        "it won in that epoch"
    );
    assert_eq!(group.votes(), 1);

    // The old master comes back as a replica. In that epoch there is no vote left for it, in the next there is.
    group.nodes[FIRST].start();
    group.settled();
    let refused = |epoch: u64| format!("AlreadyVoted {{ epoch: {epoch} }}");
    group.ask_vote(FIRST, epoch);
    assert_eq!(group.votes(), 1);
    group.nodes[OURS].wait_for_log(&refused(epoch));
    group.ask_vote(FIRST, epoch + 1);
    assert_eq!((group.votes(), group.last_vote()), (2, epoch + 1));

    // It knows that after a restart too, of its file alone.
    group.nodes[OURS].kill();
    group.nodes[OURS].start();
    group.ask_vote(FIRST, epoch + 1);
    assert_eq!(group.votes(), 0);
    group.nodes[OURS].wait_for_log(&refused(epoch + 1));
    group.settled();
}

#[test]
fn our_node_fails_over_to_a_real_replica_and_is_elected_again() {
    if port("cluster_seat").is_none() {
        return;
    }
    let mut group = Group::start(1_500, OURS);
    assert_eq!(group.nodes[OURS].fields("INFO replication")["connected_slaves"], "1");
    assert_eq!(
        group.nodes[REPLICA].fields("INFO replication")["master_link_status"],
        "up"
    );

    group.nodes[OURS].kill();
    group.wait_for_master(REPLICA, [FIRST, SECOND]);
    group.nodes[OURS].start();
    group.settled();
    let info = group.nodes[OURS].fields("INFO replication");
    assert_eq!((&*info["role"], &*info["master_link_status"]), ("slave", "up"));

    group.nodes[REPLICA].kill();
    group.wait_for_master(OURS, [FIRST, SECOND]);
    assert!(group.nodes[OURS].log().contains("ElectionWon"));
    for place in [FIRST, SECOND] {
        group.nodes[place].wait_for_log("Failover auth granted");
    }
    group.nodes[REPLICA].start();
    group.settled();
    assert_eq!(
        group.nodes[REPLICA].fields("INFO replication")["master_link_status"],
        "up"
    );
    assert!(group.view(OURS, FIRST).ends_with("10923-16383"));
}

#[test]
fn our_node_and_real_nodes_agree_on_shard_ids_and_names() {
    if port("cluster_seat").is_none() {
        return;
    }
    let group = Group::start(15_000, OURS);
    let shard = |place: usize| group.nodes[place].say("CLUSTER MYSHARDID");
    let file = || group.nodes[OURS].read("nodes.conf");
    if shard(FIRST).contains("unknown subcommand") {
        return assert!(!file().contains("shard-id"), "Redis 7.0 could not read that");
    }
    group.tell(FIRST, "CONFIG SET cluster-announce-human-nodename first");
    let labels = format!(",nodename=first,shard-id={} ", shard(FIRST).trim_matches('"'));
    until("ours has written down what the real one told", || {
        file().contains(&labels)
    });
    until("the real replica has the shard of ours", || {
        shard(REPLICA) == shard(OURS)
    });
}
