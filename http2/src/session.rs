//! One HTTP/2 connection and its calls.

use std::collections::{BTreeMap, HashMap};
use std::future::Future;
use std::pin::Pin;
use std::task::{Context, Poll, Waker};

use bytes::Bytes;
use h2::server::{Builder, Connection, Handshake};

use crate::backend::Backend;
use crate::call::Call;
use crate::pipe::{Pipe, Woken};

/// The most bytes of a request's headers, as for HTTP/1.
const MAX_HEADERS: u32 = 16 << 10;
/// The receive window, which lets the largest request arrive without a round trip.
const WINDOW: u32 = 4 << 20;
/// The task ID of the connection itself. It is the highest, so that its calls queue their frames before it writes.
const CONNECTION: u64 = u64::MAX;

pub(crate) struct Session {
    pipe: Pipe,
    state: State,
    /// The calls by their links to the backend, which are also their task IDs.
    calls: BTreeMap<u64, Call>,
    woken: Woken,
    waker: Waker,
}

enum State {
    Handshake(Box<Handshake<Pipe, Bytes>>),
    Open(Box<Connection<Pipe, Bytes>>),
    Over,
}

/// The backend, as one session's calls use it.
pub(crate) struct Calls<'a, B> {
    pub(crate) backend: &'a mut B,
    pub(crate) machine: u64,
    /// The session's own link, and the table that maps calls to it.
    pub(crate) link: u64,
    pub(crate) owners: &'a mut HashMap<u64, u64>,
    pub(crate) has_input: bool,
}

impl Session {
    pub(crate) fn new() -> Self {
        let (pipe, woken) = (Pipe::default(), Woken::default());
        let handshake = Builder::new()
            .max_header_list_size(MAX_HEADERS)
            .initial_window_size(WINDOW)
            .initial_connection_window_size(WINDOW)
            // One read may hold many calls that their client has already cancelled. All are accepted before the next.
            .max_pending_accept_reset_streams(usize::MAX)
            .max_local_error_reset_streams(None)
            .handshake(pipe.clone());
        Self {
            pipe,
            state: State::Handshake(Box::new(handshake)),
            calls: BTreeMap::new(),
            waker: woken.waker(CONNECTION),
            woken,
        }
    }

    pub(crate) fn received(&self, bytes: &[u8]) {
        if !self.is_over() {
            self.pipe.push_input(bytes);
            self.woken.insert(CONNECTION);
        }
    }

    pub(crate) fn backend_sent(&mut self, link: u64, bytes: &[u8]) {
        if let Some(call) = self.calls.get_mut(&link) {
            call.respond(bytes);
            self.woken.insert(link);
        }
    }

    /// h2 resets the stream of a call that is dropped before its trailers.
    pub(crate) fn backend_closed(&mut self, link: u64) {
        self.calls.remove(&link);
        self.woken.insert(CONNECTION);
    }

    /// Polls the connection and its calls until none of them can make progress.
    pub(crate) fn drive(&mut self, calls: &mut Calls<'_, impl Backend>) {
        while let Some(task) = self.woken.pop() {
            match task {
                CONNECTION => self.poll_connection(calls),
                link => self.poll_call(link, calls),
            }
        }
    }

    pub(crate) fn take_output(&self) -> Vec<u8> {
        self.pipe.take_output()
    }

    /// Returns whether the connection has failed, or has ended with `GOAWAY`.
    pub(crate) fn is_over(&self) -> bool {
        matches!(self.state, State::Over)
    }

    pub(crate) fn calls(&self) -> impl Iterator<Item = u64> {
        self.calls.keys().copied()
    }

    fn poll_connection(&mut self, calls: &mut Calls<'_, impl Backend>) {
        let mut context = Context::from_waker(&self.waker);
        loop {
            match &mut self.state {
                State::Handshake(handshake) => match Pin::new(&mut **handshake).poll(&mut context) {
                    Poll::Ready(Ok(connection)) => self.state = State::Open(Box::new(connection)),
                    Poll::Ready(Err(_)) => self.state = State::Over,
                    Poll::Pending => return,
                },
                State::Open(connection) => match connection.poll_accept(&mut context) {
                    Poll::Ready(Some(Ok((request, response)))) => {
                        let Some(link) = calls.backend.open(calls.machine) else {
                            continue;
                        };
                        calls.owners.insert(link, calls.link);
                        self.calls
                            .insert(link, Call::new(request, response, self.woken.waker(link)));
                        self.woken.insert(link);
                    }
                    Poll::Ready(_) => self.state = State::Over,
                    Poll::Pending => return,
                },
                State::Over => return,
            }
        }
    }

    fn poll_call(&mut self, link: u64, calls: &mut Calls<'_, impl Backend>) {
        let Some(call) = self.calls.get_mut(&link) else { return };
        match call.poll() {
            Some(frames) if frames.is_empty() => return,
            Some(frames) => calls.backend.write(link, &frames),
            None => {
                self.calls.remove(&link);
                calls.owners.remove(&link);
                calls.backend.close(link);
            }
        }
        calls.has_input = true;
    }
}
