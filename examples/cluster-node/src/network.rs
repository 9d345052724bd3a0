//! TCP connections. All input becomes an [`Event`].
//!
//! Each connection has a reader thread and a writer thread, so a stalled peer blocks only those two.

use std::io::{self, Read, Write};
use std::net::{Shutdown, TcpListener, TcpStream, ToSocketAddrs};
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::thread;
use std::time::Duration;

use quorate::cluster::node::LinkId;
use quorate::replication::ReplicaId;

/// The capacity of a connection's send queue, in messages. A connection whose queue is full is closed.
const SEND_QUEUE: usize = 4096;
/// The timeout for establishing a connection.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);

/// The port on which a connection was accepted.
#[derive(Clone, Copy)]
pub(crate) enum ListenerKind {
    Clients,
    Bus,
}

/// Identifies a connection and its purpose.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum ConnectionId {
    /// A cluster bus link, inbound or outbound.
    Bus(LinkId),
    /// From a client, which may turn out to be a replica.
    Client(ReplicaId),
    /// To this node's master, with the number of the connection attempt.
    Master(u64),
}

/// An input from the network.
pub(crate) enum Event {
    Accepted(ListenerKind, TcpStream),
    Connected(ConnectionId),
    Received(ConnectionId, Vec<u8>),
    Closed(ConnectionId),
}

/// The sending side of a connection. Dropping it closes the connection.
pub(crate) struct Connection(SyncSender<Vec<u8>>);

impl Connection {
    /// Queues the bytes without blocking, even before the connection is established. Returns whether they were queued.
    pub(crate) fn send(&self, bytes: Vec<u8>) -> bool {
        self.0.try_send(bytes).is_ok()
    }
}

/// Accepts connections on a background thread.
pub(crate) fn listen(listener: TcpListener, kind: ListenerKind, events: SyncSender<Event>) {
    thread::spawn(move || {
        for socket in listener.incoming().flatten() {
            if events.send(Event::Accepted(kind, socket)).is_err() {
                return;
            }
        }
    });
}

/// Starts the reader and writer threads of an accepted connection.
pub(crate) fn start_accepted(id: ConnectionId, socket: TcpStream, events: SyncSender<Event>) -> Connection {
    let (queue, messages) = sync_channel(SEND_QUEUE);
    thread::spawn(move || {
        let _ = run_connection(id, socket, messages, &events);
        let _ = events.send(Event::Closed(id));
    });
    Connection(queue)
}

/// Connects in the background, emits [`Event::Connected`], and then continues like [`start_accepted`].
pub(crate) fn connect(id: ConnectionId, host: String, port: u16, events: SyncSender<Event>) -> Connection {
    let (queue, messages) = sync_channel(SEND_QUEUE);
    thread::spawn(move || {
        let _ = open(&host, port).and_then(|socket| {
            let _ = events.send(Event::Connected(id));
            run_connection(id, socket, messages, &events)
        });
        let _ = events.send(Event::Closed(id));
    });
    Connection(queue)
}

fn open(host: &str, port: u16) -> io::Result<TcpStream> {
    let address = (host, port).to_socket_addrs()?.next().ok_or(io::ErrorKind::NotFound)?;
    let socket = TcpStream::connect_timeout(&address, CONNECT_TIMEOUT)?;
    // When connecting to an unused local port, the kernel may pick it as the source port: a TCP self-connection.
    if socket.local_addr()? == socket.peer_addr()? {
        return Err(io::ErrorKind::ConnectionRefused.into());
    }
    Ok(socket)
}

fn run_connection(
    id: ConnectionId,
    mut socket: TcpStream,
    messages: Receiver<Vec<u8>>,
    events: &SyncSender<Event>,
) -> io::Result<()> {
    socket.set_nodelay(true)?;
    let writer = socket.try_clone()?;
    thread::spawn(move || write(writer, &messages));
    let mut bytes = vec![0; 16 << 10];
    loop {
        let count = socket.read(&mut bytes)?;
        if count == 0 || events.send(Event::Received(id, bytes[..count].to_vec())).is_err() {
            return Ok(());
        }
    }
}

/// Writes queued messages until the [`Connection`] is dropped. Then shuts the socket down, which also stops the reader.
fn write(mut socket: TcpStream, messages: &Receiver<Vec<u8>>) {
    while let Ok(mut bytes) = messages.recv() {
        bytes.extend(messages.try_iter().flatten());
        if socket.write_all(&bytes).is_err() {
            break;
        }
    }
    let _ = socket.shutdown(Shutdown::Both);
}
