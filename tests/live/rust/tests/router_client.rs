//! A blocking client of a cluster: sockets and a clock around [`Router`], which decides everything else.

use std::collections::{BTreeMap, VecDeque};
use std::io::{self, Read, Write};
use std::net::{Shutdown, TcpStream, ToSocketAddrs};
use std::sync::mpsc::{Receiver, Sender, channel};
use std::thread;
use std::time::{Duration, Instant};

use quorate::cluster::{Address, RouteError, Router, RouterConfig, RouterOutput, SlotMap};
use quorate::resp::{Decoder, Value, write_command};

/// How long a node may take to be connected to, or to give its map. How long it may take to answer a command, the router knows.
const PATIENCE: Duration = Duration::from_secs(2);

/// A reply that came over a connection, by its number; none if the connection is gone.
type News = (u64, Option<Value>);

/// A cluster to call.
pub(crate) struct Client {
    pub(crate) router: Router,
    links: BTreeMap<u64, Link>,
    /// Those that commands share: to a node, and whether that reads as a replica.
    shared: BTreeMap<(Address, bool), u64>,
    news: (Sender<News>, Receiver<News>),
    next: u64,
    started: Instant,
    /// Who gave the last reply: `WAIT` is about the connection that wrote.
    last: u64,
    answer: Option<Value>,
}

impl Client {
    pub(crate) fn new(config: RouterConfig) -> Result<Self, RouteError> {
        Ok(Self {
            router: Router::new(config)?,
            links: BTreeMap::new(),
            shared: BTreeMap::new(),
            news: channel(),
            next: 1,
            started: Instant::now(),
            last: 0,
            answer: None,
        })
    }

    /// Sends a command wherever it belongs, and waits for its reply.
    pub(crate) fn call<A: AsRef<[u8]>>(&mut self, argv: &[A]) -> Result<Value, RouteError> {
        let request = self.router.submit(argv, self.now())?;
        self.finish(request)
    }

    /// Carries out commands as one, without `MULTI` and `EXEC`, and waits for the reply of `EXEC`.
    pub(crate) fn transaction<A: AsRef<[u8]>>(&mut self, commands: &[Vec<A>]) -> Result<Value, RouteError> {
        let request = self.router.submit_transaction(commands, self.now())?;
        self.finish(request)
    }

    /// How many replicas have what the last command wrote, after at most so many milliseconds. `None` if that cannot be told.
    pub(crate) fn wait(&mut self, replicas: u32, milliseconds: u32) -> Option<i64> {
        let last = self.last;
        let words = ["WAIT".to_owned(), replicas.to_string(), milliseconds.to_string()];
        let mut bytes = Vec::new();
        write_command(&words.each_ref().map(|word| word.as_bytes()), &mut bytes);
        self.links.get_mut(&last)?.send(ASKED, &bytes, 1).ok()?;
        while self.links.contains_key(&last) {
            let (link, reply) = self
                .news
                .1
                .recv_timeout(Duration::from_millis(milliseconds.into()) + PATIENCE)
                .ok()?;
            self.take(link, reply);
            if let Some(answer) = self.answer.take() {
                return match answer {
                    Value::Integer(replicas) => Some(replicas),
                    _ => None,
                };
            }
        }
        None
    }

    pub(crate) fn map(&self) -> &SlotMap {
        self.router.map()
    }

    fn now(&self) -> u64 {
        self.started.elapsed().as_millis() as u64
    }

    /// Does what the router says until the request is over.
    fn finish(&mut self, request: u64) -> Result<Value, RouteError> {
        loop {
            match self.router.poll() {
                Some(RouterOutput::Done { request: done, reply }) if done == request => return reply,
                Some(output) => self.carry_out(output),
                None => {
                    // Until a node says something, or the router wants to look at the clock.
                    let until = self.router.next_tick_ms().map(|at| at.saturating_sub(self.now()));
                    if let Ok((link, reply)) = self.news.1.recv_timeout(Duration::from_millis(until.unwrap_or(1_000))) {
                        self.take(link, reply);
                    }
                    self.router.tick(self.now());
                }
            }
        }
    }

    fn carry_out(&mut self, output: RouterOutput) {
        match output {
            RouterOutput::Send {
                id,
                node,
                bytes,
                replies,
                readonly,
            } => {
                let place = (node, readonly);
                let blocking = self.router.is_blocking(id);
                let known = self.shared.get(&place).copied().filter(|_| !blocking);
                let link = known.map_or_else(|| self.connect(&place), Ok);
                let Ok(link) = link else {
                    return self.lost(id, false);
                };
                if !blocking {
                    self.shared.insert(place, link);
                }
                let sent = self.links.get_mut(&link).map(|link| link.send(id, &bytes, replies));
                if !matches!(sent, Some(Ok(()))) {
                    self.gone(link);
                }
            }
            RouterOutput::Refresh { nodes } => match nodes.iter().find_map(|node| ask_for_map(node).ok()) {
                Some(map) => self.router.topology(map, self.now()),
                None => self.router.topology_failed(self.now()),
            },
            RouterOutput::Reconnect { node } => {
                self.shared.retain(|(address, _), _| *address != node);
                self.retire();
            }
            RouterOutput::Close { id } => {
                let of = self.links.iter().find(|(_, link)| link.owed.contains(&id));
                if let Some(number) = of.map(|(number, _)| *number) {
                    self.gone(number);
                }
            }
            _ => {}
        }
    }

    /// A reply came, or a connection is gone.
    fn take(&mut self, number: u64, reply: Option<Value>) {
        let Some(reply) = reply else {
            return self.gone(number);
        };
        match self.links.get_mut(&number).and_then(|link| link.owed.pop_front()) {
            Some(ASKED) => self.answer = Some(reply),
            Some(NOBODY) => {}
            Some(id) => {
                self.last = number;
                // It was sent, so that the router knows it.
                let _ = self.router.reply(id, reply, self.now());
            }
            None => {}
        }
        self.retire();
    }

    /// Closes connections that are not shared and owe nothing.
    fn retire(&mut self) {
        let shared = &self.shared;
        self.links
            .retain(|number, link| !link.owed.is_empty() || shared.values().any(|shared| shared == number));
    }

    /// What is under way on a connection gets no answer.
    fn gone(&mut self, number: u64) {
        self.shared.retain(|_, shared| *shared != number);
        if let Some(link) = self.links.remove(&number) {
            let mut owed: Vec<u64> = link
                .owed
                .iter()
                .copied()
                .filter(|id| !matches!(*id, NOBODY | ASKED))
                .collect();
            owed.dedup();
            for id in owed {
                self.lost(id, true);
            }
        }
    }

    fn lost(&mut self, id: u64, sent: bool) {
        // It was sent, so that the router knows it.
        let _ = self.router.lost(id, sent, self.now());
    }

    /// Makes a connection, which says `READONLY` if it is to read from a replica. Whoever needs it says `AUTH` and `SELECT` here, too.
    fn connect(&mut self, (node, readonly): &(Address, bool)) -> io::Result<u64> {
        let number = self.next;
        let mut link = Link {
            socket: open(node)?,
            owed: VecDeque::new(),
        };
        let (mut reading, teller) = (link.socket.try_clone()?, self.news.0.clone());
        thread::spawn(move || {
            let _ = read(&mut reading, |reply| teller.send((number, Some(reply))).is_ok());
            let _ = teller.send((number, None));
        });
        if *readonly {
            link.send(NOBODY, b"*1\r\n$8\r\nREADONLY\r\n", 1)?;
        }
        self.next += 1;
        self.links.insert(number, link);
        Ok(number)
    }
}

/// Whose replies are not the router's: nobody's, and those that are waited for here. Sends have other numbers.
const NOBODY: u64 = 0;
const ASKED: u64 = u64::MAX;

/// A connection, and for each reply to come which send it answers.
struct Link {
    socket: TcpStream,
    owed: VecDeque<u64>,
}

impl Link {
    fn send(&mut self, id: u64, bytes: &[u8], replies: u32) -> io::Result<()> {
        self.owed.extend((0..replies).map(|_| id));
        self.socket.write_all(bytes)
    }
}

impl Drop for Link {
    fn drop(&mut self) {
        // Whoever reads from it ends, too.
        let _ = self.socket.shutdown(Shutdown::Both);
    }
}

fn open(address: &Address) -> io::Result<TcpStream> {
    let mut addresses = (address.host.as_str(), address.port).to_socket_addrs()?;
    let address = addresses.next().ok_or(io::ErrorKind::AddrNotAvailable)?;
    let socket = TcpStream::connect_timeout(&address, PATIENCE)?;
    socket.set_write_timeout(Some(PATIENCE))?;
    socket.set_nodelay(true)?;
    Ok(socket)
}

/// Hands over replies until the connection ends, or nobody wants more.
fn read(socket: &mut TcpStream, mut take: impl FnMut(Value) -> bool) -> io::Result<()> {
    let mut decoder = Decoder::default();
    loop {
        while let Some(reply) = decoder.poll().map_err(io::Error::other)? {
            if !take(reply.to_value()) {
                return Ok(());
            }
        }
        match socket.read(decoder.reserve(16 << 10))? {
            0 => return Err(io::ErrorKind::UnexpectedEof.into()),
            read => decoder.commit(read).map_err(io::Error::other)?,
        }
    }
}

fn ask_for_map(node: &Address) -> io::Result<SlotMap> {
    let mut socket = open(node)?;
    socket.set_read_timeout(Some(PATIENCE))?;
    socket.write_all(b"*2\r\n$7\r\nCLUSTER\r\n$5\r\nSLOTS\r\n")?;
    let mut slots = Value::Null;
    read(&mut socket, |reply| {
        slots = reply;
        false
    })?;
    SlotMap::from_slots(&slots, node).map_err(io::Error::other)
}
