//! A thread that moves bytes between real sockets and a simulated world, and advances the world's clock.

use std::collections::{BTreeSet, HashMap, VecDeque};
use std::io::{self, ErrorKind, Read, Write};
use std::net::Shutdown;
use std::sync::{Arc, mpsc};
use std::time::{Duration, Instant, SystemTime};

use mio::{Events, Interest, Poll, Token, Waker};
use quorate_http2::{Connections, Output};
use quorate_simulator::{Time, World};
use rustls::ServerConfig;
use socket2::SockRef;
use tokio::sync::oneshot;

use crate::error::Error;
use crate::port::Port;
use crate::tls::Stream;

/// The tokens below this one are the ports' indices. A connection's token is this one plus its link.
const WAKER: usize = 1 << 16;
/// The most that is read from one socket before the others get a turn.
const READ_SIZE: usize = 1 << 16;

/// Uses the world, and returns what to do once the guests have seen the effects.
type Job = Box<dyn FnOnce(&mut World) -> Box<dyn FnOnce()> + Send>;

enum Request {
    Job(Job),
    CheckPorts(oneshot::Sender<Result<(), Error>>),
    Stop(oneshot::Sender<Box<World>>),
}

/// When the world's clock starts.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Start {
    Now,
    /// With the first connection, so that the time which a test takes to compile does not count.
    OnConnect,
    /// Now, from the date that the world already has.
    WithOwnDate,
}

/// A handle of the thread. Dropping it ends the thread within a second.
pub(crate) struct Listener {
    requests: mpsc::Sender<Request>,
    waker: Waker,
}

impl Listener {
    /// Serves each machine on its entry of `ports`. `may_lead` is as in [`World::keep_time`].
    pub(crate) fn start(
        world: World,
        mut ports: Vec<Port>,
        tls: Option<Arc<ServerConfig>>,
        start: Start,
        may_lead: bool,
    ) -> io::Result<Self> {
        let poll = Poll::new()?;
        let waker = Waker::new(poll.registry(), Token(WAKER))?;
        for (index, listener) in ports.iter_mut().flat_map(|port| &mut port.listener).enumerate() {
            poll.registry().register(listener, Token(index), Interest::READABLE)?;
        }
        let mut thread = Thread {
            world,
            connections: Connections::default(),
            poll,
            ports,
            old_ports: Vec::new(),
            tls,
            held_handshakes: BTreeSet::new(),
            sockets: HashMap::new(),
            readable: BTreeSet::new(),
            stalled_ports: BTreeSet::new(),
            clock: (start == Start::WithOwnDate).then(Instant::now),
            may_lead,
        };
        if start == Start::Now {
            thread.start_clock();
        }
        let (requests, receiver) = mpsc::channel();
        std::thread::Builder::new().spawn(move || thread.run(&receiver))?;
        Ok(Self { requests, waker })
    }

    /// Calls `job` with the world. Returns its result once the ports and the connections show its effects.
    pub(crate) async fn with_world<T: Send + 'static>(
        &self,
        job: impl FnOnce(&mut World) -> T + Send + 'static,
    ) -> Result<T, Error> {
        let (sender, receiver) = oneshot::channel();
        self.send(Request::Job(Box::new(|world| {
            let result = job(world);
            Box::new(|| _ = sender.send(result))
        })));
        receiver.await.or(Err(Error::Stopped))
    }

    /// Fails if another program has taken the port of a machine that has restarted.
    pub(crate) async fn check_ports(&self) -> Result<(), Error> {
        let (sender, receiver) = oneshot::channel();
        self.send(Request::CheckPorts(sender));
        receiver.await.or(Err(Error::Stopped))?
    }

    /// Closes all ports and connections, and returns the world.
    pub(crate) async fn stop(&self) -> Result<World, Error> {
        let (sender, receiver) = oneshot::channel();
        self.send(Request::Stop(sender));
        Ok(*receiver.await.or(Err(Error::Stopped))?)
    }

    /// If the thread has ended, this drops the request, which tells its caller.
    fn send(&self, request: Request) {
        _ = self.requests.send(request);
        _ = self.waker.wake();
    }
}

struct Thread {
    world: World,
    connections: Connections,
    poll: Poll,
    ports: Vec<Port>,
    /// The earlier ports of machines, which stay reserved so that a stale client reaches no other world.
    old_ports: Vec<Port>,
    tls: Option<Arc<ServerConfig>>,
    /// The connections whose TLS handshake waits because their machine is silent.
    held_handshakes: BTreeSet<u64>,
    sockets: HashMap<u64, Socket>,
    /// The connections that may have input.
    readable: BTreeSet<u64>,
    /// The ports whose last `accept` has failed. No event reports their waiting connections again.
    stalled_ports: BTreeSet<usize>,
    /// The real time up to which the world's clock has advanced; `None` until it starts.
    clock: Option<Instant>,
    may_lead: bool,
}

struct Socket {
    stream: Stream,
    machine: u64,
    unsent: VecDeque<VecDeque<u8>>,
    unsent_bytes: usize,
    is_closing: bool,
    is_reset: bool,
}

impl Drop for Socket {
    /// Ends the connection even if a forked process has inherited it.
    fn drop(&mut self) {
        _ = match self.is_reset {
            true => SockRef::from(&self.stream.tcp).set_linger(Some(Duration::ZERO)),
            false => self.stream.tcp.shutdown(Shutdown::Both),
        };
    }
}

impl Thread {
    fn run(mut self, requests: &mpsc::Receiver<Request>) {
        let (mut events, mut buffer) = (Events::with_capacity(256), vec![0; READ_SIZE]);
        let mut sleep = Duration::ZERO;
        // A request waits for the next turn, so that it sees the input that its caller has sent before.
        let mut waiting = Vec::new();
        loop {
            // It fails only if a signal interrupts it.
            _ = self.poll.poll(&mut events, Some(sleep));
            self.keep_time(false);
            for event in &events {
                self.handle_event(event);
            }
            self.readable.append(&mut self.held_handshakes);
            for link in std::mem::take(&mut self.readable) {
                self.read(link, &mut buffer);
            }
            for index in self.stalled_ports.clone() {
                self.accept(index);
            }
            let mut completions = Vec::new();
            for request in waiting.drain(..) {
                match request {
                    Request::Job(job) => completions.push(job(&mut self.world)),
                    Request::CheckPorts(sender) => _ = sender.send(self.ports.iter().try_for_each(Port::check)),
                    Request::Stop(sender) => return drop(sender.send(Box::new(self.into_world()))),
                }
            }
            loop {
                match requests.try_recv() {
                    Ok(request) => waiting.push(request),
                    Err(mpsc::TryRecvError::Empty) => break,
                    Err(mpsc::TryRecvError::Disconnected) => return,
                }
            }
            sleep = self.keep_time(self.may_lead);
            self.update_ports();
            self.send_outputs();
            completions.into_iter().for_each(|complete| complete());
            if !self.readable.is_empty() || !waiting.is_empty() {
                sleep = Duration::ZERO;
            }
        }
    }

    fn into_world(self) -> World {
        self.world
    }

    fn start_clock(&mut self) {
        let date = SystemTime::now()
            .duration_since(SystemTime::UNIX_EPOCH)
            .unwrap_or_default();
        // It fails only after the year 9999.
        _ = self.world.act(&format!("guest 0 set date {}", date.as_millis() + 1));
        self.clock = Some(Instant::now());
    }

    /// Returns the time after which the world's next event is due.
    fn keep_time(&mut self, may_lead: bool) -> Duration {
        let Some(clock) = &mut self.clock else {
            return Duration::from_secs(1);
        };
        let passed = clock.elapsed().as_micros() as Time;
        *clock += Duration::from_micros(passed);
        Duration::from_micros(self.world.keep_time(passed, may_lead))
    }

    fn handle_event(&mut self, event: &mio::event::Event) {
        match event.token().0 {
            index @ ..WAKER => self.accept(index),
            WAKER => {}
            token => {
                let link = (token - WAKER) as u64;
                self.readable.insert(link);
                self.flush(link);
            }
        }
    }

    fn accept(&mut self, index: usize) {
        let was_stalled = self.stalled_ports.remove(&index);
        while let Some(listener) = &self.ports[index].listener {
            let mut stream = match listener.accept() {
                Ok((stream, _)) => stream,
                Err(error) if matches!(error.kind(), ErrorKind::ConnectionAborted | ErrorKind::Interrupted) => continue,
                Err(error) if error.kind() == ErrorKind::WouldBlock => return,
                Err(error) => {
                    if !was_stalled {
                        crate::eprint(&format!("quorate: cannot accept a connection: {error}"));
                    }
                    self.stalled_ports.insert(index);
                    return;
                }
            };
            if self.clock.is_none() {
                self.start_clock();
            }
            let Some(link) = self.connections.accept(index as u64 + 1, &mut self.world) else {
                return;
            };
            let (token, interests) = (Token(WAKER + link as usize), Interest::READABLE | Interest::WRITABLE);
            _ = stream.set_nodelay(true);
            let registered = self.poll.registry().register(&mut stream, token, interests);
            let Ok(stream) = registered.and_then(|()| Stream::new(stream, self.tls.clone())) else {
                self.connections.closed(link, &mut self.world);
                continue;
            };
            let socket = Socket {
                stream,
                machine: index as u64 + 1,
                unsent: VecDeque::new(),
                unsent_bytes: 0,
                is_closing: false,
                is_reset: false,
            };
            self.sockets.insert(link, socket);
            self.readable.insert(link);
        }
    }

    fn read(&mut self, link: u64, buffer: &mut [u8]) {
        let Some(socket) = self.sockets.get_mut(&link) else {
            return;
        };
        if socket.stream.is_handshaking() && self.world.silent_machines().contains(&socket.machine) {
            self.held_handshakes.insert(link);
            return;
        }
        let mut filled = 0;
        let is_closed = loop {
            match socket.stream.read(&mut buffer[filled..]) {
                Ok(0) => break true,
                Ok(count) => filled += count,
                Err(error) if error.kind() == ErrorKind::Interrupted => {}
                Err(error) => break error.kind() != ErrorKind::WouldBlock,
            }
            if filled == buffer.len() {
                self.readable.insert(link);
                break false;
            }
        };
        match (filled, is_closed) {
            (0, false) => {}
            (0, true) => self.close(link),
            _ => {
                if !self.world.is_half_open(link) {
                    self.connections.received(link, &buffer[..filled], &mut self.world);
                }
                // A client that has only shut down its writing still gets its replies first.
                self.readable.extend(is_closed.then_some(link));
            }
        }
    }

    fn close(&mut self, link: u64) {
        self.sockets.remove(&link);
        self.connections.closed(link, &mut self.world);
    }

    fn update_ports(&mut self) {
        while let Some(machine) = self.world.take_readdressed() {
            match self.ports[machine as usize - 1].replace() {
                Ok(old) => self.old_ports.push(old),
                Err(error) => crate::eprint(&format!("quorate: cannot open a new port: {error}")),
            }
            self.world
                .announce(&Vec::from_iter(self.ports.iter().map(|port| port.address.port())));
        }
        let down = self.world.down_machines();
        for (index, port) in self.ports.iter_mut().enumerate() {
            if down.contains(&(index as u64 + 1)) {
                port.close();
            } else if port.listener.is_none() {
                // If another program has taken the port, the next turn tries again.
                let was_reported = port.check().is_err();
                port.reopen(self.poll.registry(), Token(index));
                if let (false, Err(error)) = (was_reported, port.check()) {
                    crate::eprint(&format!("quorate: {error}"));
                }
            }
        }
    }

    fn send_outputs(&mut self) {
        while let Some(output) = self.connections.poll(&mut self.world) {
            let (link, bytes, is_closing) = match output {
                Output::Send { link, bytes } => (link, bytes, false),
                Output::Close { link } => (link, Vec::new(), true),
                Output::Connect { .. } => continue,
            };
            let is_reset = is_closing && self.world.take_reset(link);
            let Some(socket) = self.sockets.get_mut(&link) else {
                continue;
            };
            socket.is_reset = is_reset;
            if is_reset
                || self
                    .world
                    .exceeds_output_limit(link, (socket.unsent_bytes + bytes.len()) as u64)
            {
                self.close(link);
                continue;
            }
            socket.unsent_bytes += bytes.len();
            socket.unsent.extend((!bytes.is_empty()).then(|| bytes.into()));
            socket.is_closing |= is_closing;
            self.flush(link);
        }
    }

    /// A socket that has failed is closed where it is read.
    fn flush(&mut self, link: u64) {
        let Some(socket) = self.sockets.get_mut(&link) else {
            return;
        };
        while let Some(bytes) = socket.unsent.front_mut() {
            match socket
                .stream
                .write(bytes.as_slices().0)
                .inspect(|count| socket.unsent_bytes -= count)
            {
                Ok(count) if count == bytes.len() => drop(socket.unsent.pop_front()),
                Ok(count) => drop(bytes.drain(..count)),
                Err(error) if error.kind() == ErrorKind::Interrupted => {}
                Err(_) => break,
            }
        }
        if socket.unsent.is_empty() && socket.stream.flush().is_ok() && socket.is_closing {
            socket.is_closing = socket.stream.finish().is_err();
        }
        self.world.report_unsent(link, socket.unsent_bytes as u64);
    }
}
