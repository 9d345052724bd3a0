//! A minimal simulation of servers and sentinels in virtual time, so that the sentinels dominate the measurement.

use std::collections::VecDeque;
use std::fmt::Write;
use std::rc::Rc;

use quorate::resp::{Bytes, List, Value};
use quorate::sentinel::{Config, LinkId, LinkKind, MasterConfig, Millis, Output, Sentinel, Timing};

pub(super) const SENTINELS: usize = 5;
pub(super) const REPLICAS: usize = 2;
const QUORUM: u32 = 3;
const DOWN_AFTER: Millis = 1_000;
const FAILOVER_TIMEOUT: Millis = 10_000;
/// The one-way latency of every message.
const LATENCY: Millis = 1;
const FIRST_SERVER: usize = 10_000;
const FIRST_SENTINEL: usize = 60_000;
const HOST: &str = "127.0.0.1";

/// The part of a Redis server that sentinels observe.
#[derive(Clone)]
struct Server {
    /// The index of its master, or `None` for a master.
    master: Option<usize>,
    /// When its link to the master went down.
    down_since: Option<Millis>,
    alive: bool,
    /// The subscribed links, each with the index of its sentinel.
    subscribers: Vec<(usize, LinkId)>,
    /// The open transactions.
    queued: Vec<(usize, LinkId, Vec<Vec<Bytes>>)>,
}

/// A sentinel, or a recording of its outputs.
#[derive(Clone)]
enum Machine {
    Sentinel(Box<Sentinel>),
    /// The outputs that followed each input.
    Replayed(VecDeque<Vec<Output>>),
}

#[derive(Clone)]
struct Host {
    machine: Machine,
    /// The destination port and kind of each link, by link ID.
    links: Vec<Option<(usize, LinkKind)>>,
    next_tick: Millis,
    ticks: VecDeque<Millis>,
    recorded: Option<VecDeque<Vec<Output>>>,
}

/// A message in flight.
#[derive(Clone)]
enum Packet {
    Command(Vec<Bytes>),
    /// A command's reply.
    Reply(Value),
    /// A Pub/Sub message.
    Message(Rc<Bytes>),
    Lost,
}

#[derive(Clone)]
pub(super) struct World {
    pub(super) now: Millis,
    servers: Vec<Server>,
    hosts: Vec<Host>,
    /// Arrival time, sentinel, link and message. The latency is constant, so the queue is sorted by arrival time.
    packets: VecDeque<(Millis, usize, LinkId, Packet)>,
    outputs: Vec<Output>,
    info: String,
    /// The number of inputs fed to the sentinels.
    pub(super) inputs: u64,
}

fn name(master: usize) -> String {
    format!("m{master:05}")
}

fn run_id(number: usize) -> String {
    format!("{number:040x}")
}

impl World {
    pub(super) fn new(masters: usize) -> Self {
        let server = |number: usize| Server {
            master: (!number.is_multiple_of(REPLICAS + 1)).then_some(number / (REPLICAS + 1) * (REPLICAS + 1)),
            down_since: None,
            alive: true,
            subscribers: Vec::new(),
            queued: Vec::new(),
        };
        let host = |number: usize| {
            let mut config = Config::new(&run_id(FIRST_SENTINEL + number), number as u64 + 1);
            config.ip = HOST.into();
            config.port = port(FIRST_SENTINEL, number);
            config.timing = Timing::default();
            for master in 0..masters {
                let at = port(FIRST_SERVER, master * (REPLICAS + 1));
                let mut settings = MasterConfig::new(&name(master), HOST, at, QUORUM);
                settings.down_after = DOWN_AFTER;
                settings.failover_timeout = FAILOVER_TIMEOUT;
                config.masters.push(settings);
            }
            let sentinel = Sentinel::new(config, &[], 0).expect("a valid config");
            Host {
                machine: Machine::Sentinel(Box::new(sentinel)),
                links: Vec::new(),
                next_tick: number as Millis * 20,
                ticks: VecDeque::new(),
                recorded: None,
            }
        };
        let mut world = Self {
            now: 0,
            servers: (0..masters * (REPLICAS + 1)).map(server).collect(),
            hosts: (0..SENTINELS).map(host).collect(),
            packets: VecDeque::new(),
            outputs: Vec::new(),
            info: String::new(),
            inputs: 0,
        };
        (0..SENTINELS).for_each(|host| world.drain(host));
        world
    }

    // ---- queries

    /// Returns the index of the server that a sentinel considers the master.
    pub(super) fn master(&self, host: usize, master: usize) -> usize {
        let Machine::Sentinel(sentinel) = &self.hosts[host].machine else {
            return usize::MAX;
        };
        let address = sentinel
            .master_address(&name(master))
            .expect("a master that is watched");
        usize::from(address.port) - FIRST_SERVER
    }

    /// Returns whether all sentinels know all servers and each other, and consider them connected and up.
    pub(super) fn is_settled(&self) -> bool {
        self.hosts.iter().all(|host| match &host.machine {
            Machine::Sentinel(sentinel) => sentinel.status().masters.iter().all(|master| {
                let peers = master.sentinels.iter().map(|sentinel| &sentinel.instance);
                let replicas = master.replicas.iter().map(|replica| &replica.instance);
                let mut all = peers.chain(replicas).chain([&master.instance]);
                master.sentinels.len() == SENTINELS - 1
                    && master.replicas.len() == REPLICAS
                    && all.all(|one| !one.disconnected && !one.flags.iter().any(|flag| flag == "s_down"))
            }),
            Machine::Replayed(_) => true,
        })
    }

    // ---- faults and time

    pub(super) fn kill(&mut self, number: usize) {
        let server = &mut self.servers[number];
        server.alive = false;
        server.subscribers.clear();
        self.drop_links(number, None, None);
    }

    pub(super) fn restart(&mut self, number: usize) {
        self.servers[number].alive = true;
    }

    pub(super) fn run_for(&mut self, span: Millis) {
        let end = self.now + span;
        loop {
            let tick = (0..self.hosts.len())
                .map(|host| (self.hosts[host].next_tick, host))
                .min()
                .unwrap_or((Millis::MAX, 0));
            let packet = self.packets.front().map_or(Millis::MAX, |packet| packet.0);
            if tick.0.min(packet) > end {
                break;
            }
            if packet <= tick.0 {
                let (at, host, link, packet) = self.packets.pop_front().expect("a packet");
                self.now = at;
                self.deliver(host, link, packet);
            } else {
                self.now = tick.0;
                self.tick(tick.1);
            }
        }
        self.now = end;
    }

    fn tick(&mut self, number: usize) {
        let host = &mut self.hosts[number];
        self.inputs += 1;
        let period = match &mut host.machine {
            Machine::Sentinel(sentinel) => {
                sentinel.tick(self.now);
                sentinel.tick_period()
            }
            Machine::Replayed(_) => host.ticks.pop_front().unwrap_or(Millis::MAX / 2),
        };
        if host.recorded.is_some() {
            host.ticks.push_back(period);
        }
        host.next_tick = self.now + period;
        self.drain(number);
    }

    // ---- recording and replay

    /// Starts recording the sentinels' outputs.
    pub(super) fn record(&mut self) {
        for host in &mut self.hosts {
            host.recorded = Some(VecDeque::new());
        }
    }

    /// Replaces the sentinels with a replay of `recorded`. This world must be in the state in which the recording
    /// began.
    pub(super) fn replay(&mut self, recorded: &Self) {
        for (host, replayed) in self.hosts.iter_mut().zip(&recorded.hosts) {
            host.machine = Machine::Replayed(replayed.recorded.clone().unwrap_or_default());
            host.ticks.clone_from(&replayed.ticks);
        }
    }

    // ---- sentinels

    fn drain(&mut self, number: usize) {
        let mut outputs = std::mem::take(&mut self.outputs);
        let host = &mut self.hosts[number];
        match &mut host.machine {
            Machine::Sentinel(sentinel) => {
                while let Some(output) = sentinel.poll() {
                    if let Output::Persist { ticket, .. } = &output {
                        sentinel.persisted(*ticket).expect("a pending ticket");
                    }
                    outputs.push(output);
                }
            }
            Machine::Replayed(replayed) => outputs = replayed.pop_front().unwrap_or_default(),
        }
        if let Some(recorded) = &mut host.recorded {
            recorded.push_back(outputs.clone());
        }
        for output in outputs.drain(..) {
            self.handle_output(number, output);
        }
        self.outputs = outputs;
    }

    fn handle_output(&mut self, number: usize, output: Output) {
        match output {
            Output::Send { link, argv } => self.post(number, link, Packet::Command(argv)),
            Output::Reply { client, value } => {
                let (sender, link) = ((client >> 32) as usize, client & u64::from(u32::MAX));
                self.post(sender, link, Packet::Reply(value));
            }
            Output::Connect {
                link, address, kind, ..
            } => {
                let links = &mut self.hosts[number].links;
                links.resize(link as usize + 1, None);
                links[link as usize] = Some((usize::from(address.port), kind));
                let server = usize::from(address.port).checked_sub(FIRST_SERVER);
                if server
                    .and_then(|server| self.servers.get(server))
                    .is_some_and(|server| !server.alive)
                {
                    self.post(number, link, Packet::Lost);
                }
            }
            Output::Close { link } => self.forget(number, link),
            _ => {}
        }
    }

    fn forget(&mut self, host: usize, link: LinkId) {
        let gone = self.hosts[host].links[link as usize].take();
        if let Some((port, LinkKind::PubSub)) = gone {
            self.servers[port - FIRST_SERVER]
                .subscribers
                .retain(|subscriber| *subscriber != (host, link));
        }
    }

    fn post(&mut self, host: usize, link: LinkId, packet: Packet) {
        self.packets.push_back((self.now + LATENCY, host, link, packet));
    }

    fn drop_links(&mut self, server: usize, kind: Option<LinkKind>, but: Option<(usize, LinkId)>) {
        for host in 0..self.hosts.len() {
            for link in 0..self.hosts[host].links.len() {
                let fits = |(port, of)| port == FIRST_SERVER + server && kind.is_none_or(|kind| kind == of);
                let link_id = link as LinkId;
                if self.hosts[host].links[link].is_some_and(fits) && but != Some((host, link_id)) {
                    self.post(host, link_id, Packet::Lost);
                }
            }
        }
    }

    // ---- the network

    fn deliver(&mut self, number: usize, link: LinkId, packet: Packet) {
        let Some((port, _)) = self.hosts[number].links[link as usize] else {
            return;
        };
        if let Packet::Command(argv) = packet {
            return match port.checked_sub(FIRST_SENTINEL) {
                None => self.serve(number, link, port - FIRST_SERVER, argv),
                Some(peer) => {
                    let client = (number as u64) << 32 | link;
                    self.inputs += 1;
                    if let Machine::Sentinel(sentinel) = &mut self.hosts[peer].machine {
                        let words: [&[u8]; 8] = std::array::from_fn(|at| argv.get(at).map_or(&[][..], |word| word));
                        sentinel.command(client, &words[..argv.len().min(8)], self.now);
                    }
                    self.drain(peer);
                }
            };
        }
        if matches!(packet, Packet::Lost) {
            self.forget(number, link);
        }
        self.inputs += 1;
        if let Machine::Sentinel(sentinel) = &mut self.hosts[number].machine {
            match packet {
                Packet::Reply(value) => sentinel.reply(link, &value, self.now),
                Packet::Message(payload) => sentinel.message(link, &payload, self.now),
                Packet::Lost | Packet::Command(_) => sentinel.disconnected(link),
            }
            .expect("an open link");
        }
        self.drain(number);
    }

    /// Executes a command on a server.
    fn serve(&mut self, host: usize, link: LinkId, number: usize, argv: Vec<Bytes>) {
        let server = &mut self.servers[number];
        if !server.alive {
            return;
        }
        let command: &[u8] = &argv[0];
        let open = server
            .queued
            .iter_mut()
            .find(|queued| (queued.0, queued.1) == (host, link));
        let reply = match (command, open) {
            (b"EXEC", _) => return self.execute(host, link, number),
            (_, Some(queued)) => {
                queued.2.push(argv);
                Value::SimpleString("QUEUED".into())
            }
            (b"PING", None) => Value::SimpleString("PONG".into()),
            (b"INFO", None) => Value::BulkString(self.describe(number)),
            (b"MULTI", None) => {
                server.queued.push((host, link, Vec::new()));
                Value::SimpleString("OK".into())
            }
            (b"SUBSCRIBE", None) => {
                server.subscribers.push((host, link));
                let items = [
                    Value::BulkString("subscribe".into()),
                    Value::BulkString(argv[1].clone()),
                    Value::Integer(1),
                ];
                Value::Array(List::from(Vec::from(items)))
            }
            (b"PUBLISH", None) => {
                let payload = argv.into_iter().nth(2).unwrap_or_default();
                self.publish(number, &Rc::new(payload));
                Value::Integer(1)
            }
            (_, None) => Value::SimpleString("OK".into()),
        };
        self.post(host, link, Packet::Reply(reply));
    }

    /// Sends a message to the subscribers of a server and of its replicas.
    fn publish(&mut self, number: usize, payload: &Rc<Bytes>) {
        let group = number / (REPLICAS + 1) * (REPLICAS + 1);
        for other in group..=group + REPLICAS {
            if (other == number || self.servers[other].master == Some(number)) && self.servers[other].alive {
                for at in 0..self.servers[other].subscribers.len() {
                    let (host, link) = self.servers[other].subscribers[at];
                    self.post(host, link, Packet::Message(Rc::clone(payload)));
                }
            }
        }
    }

    fn execute(&mut self, host: usize, link: LinkId, number: usize) {
        let queued = &mut self.servers[number].queued;
        let at = queued.iter().position(|queued| (queued.0, queued.1) == (host, link));
        let Some(at) = at else { return };
        let (_, _, commands) = queued.remove(at);
        self.post(host, link, Packet::Reply(Value::Array(List::from(Vec::new()))));
        for argv in commands {
            let words: Vec<&[u8]> = argv.iter().map(|word| &word[..]).collect();
            match words[..] {
                [b"SLAVEOF", b"NO", b"ONE"] => self.servers[number].master = None,
                [b"SLAVEOF", _, port] => {
                    let port: usize = String::from_utf8_lossy(port).parse().expect("a port");
                    self.servers[number].master = Some(port - FIRST_SERVER);
                    self.servers[number].down_since = Some(self.now);
                }
                [b"CLIENT", b"KILL", b"TYPE", kind] => {
                    let kind = match kind {
                        b"pubsub" => LinkKind::PubSub,
                        _ => LinkKind::Command,
                    };
                    self.drop_links(number, Some(kind), Some((host, link)));
                }
                _ => {}
            }
        }
    }

    /// Returns the `INFO` fields that sentinels read.
    fn describe(&mut self, number: usize) -> Bytes {
        let text = &mut self.info;
        text.clear();
        // Writing to a string does not fail.
        let _ = write!(text, "run_id:{}\r\n", run_id(number));
        match self.servers[number].master {
            None => {
                text.push_str("role:master\r\n");
                let group = number / (REPLICAS + 1) * (REPLICAS + 1);
                let follow = |other: &usize| self.servers[*other].master == Some(number) && self.servers[*other].alive;
                for (at, replica) in (group..=group + REPLICAS).filter(follow).enumerate() {
                    let port = FIRST_SERVER + replica;
                    let _ = write!(text, "slave{at}:ip={HOST},port={port},state=online,offset=1,lag=0\r\n");
                }
            }
            Some(master) => {
                let up = self.servers[master].alive && self.servers[master].master.is_none();
                let since = &mut self.servers[number].down_since;
                if up {
                    *since = None;
                }
                let status = if up { "up" } else { "down" };
                let port = FIRST_SERVER + master;
                let _ = write!(
                    text,
                    "role:slave\r\nmaster_host:{HOST}\r\nmaster_port:{port}\r\nmaster_link_status:{status}\r\n"
                );
                if !up {
                    let seconds = (self.now - *since.get_or_insert(self.now)) / 1_000;
                    let _ = write!(text, "master_link_down_since_seconds:{seconds}\r\n");
                }
                text.push_str("slave_repl_offset:100\r\nslave_priority:100\r\n");
            }
        }
        text.as_str().into()
    }
}

fn port(first: usize, number: usize) -> u16 {
    u16::try_from(first + number).expect("few enough servers")
}
