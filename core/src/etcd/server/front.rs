//! One client connection. It translates between HTTP or gRPC and [`Ask`] and [`Reply`] messages.

use alloc::boxed::Box;
use alloc::collections::{BTreeMap, VecDeque};
use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::admission::{Admission, Refusal};
#[cfg(feature = "grpc")]
use super::grpc::Call;
use super::service::{Service, Step};
use crate::etcd::api::document::UnknownNames;
use crate::etcd::api::{Ask, Error, Profile, Reply, Request, Response, WatchResponse};
use crate::etcd::recipes::Output;
use crate::etcd::wire::http::{Body, Head, Method, Piece, Reader};
use crate::etcd::wire::limits::MAX_TEXT;
use crate::etcd::wire::status::ErrorStatus;
use crate::etcd::wire::text::{KEEP_ALIVE, Served, WATCH, read_request, read_watch, with_short_nested_headers};
use crate::secrets::{debug_only, debug_variants};

/// The unsent bytes at which a JSON watch is paused.
const MAX_UNSENT: u64 = 1 << 20;

/// An action that a [`Front`] asks its driver to perform. Handle outputs in order.
#[derive(Clone, PartialEq, Eq)]
pub enum FrontOutput {
    /// Write these bytes to the client.
    Send(Vec<u8>),
    /// Close the connection after writing all its pending bytes.
    Close,
    /// Handle a client message, and pass its replies to [`Front::reply`].
    Ask {
        /// The stream ID, unique within this connection.
        stream: u32,
        /// The client's auth token; empty for none.
        token: String,
        /// The client's message.
        ask: Ask,
    },
}

debug_variants! { FrontOutput: Close {}, Ask { stream, ask; token }; Send }

/// The gateway's HTTP front end for one connection, for use with a custom backend such as your own Raft group. It
/// implements the lock and election services itself, with ordinary requests and watches. With the feature `grpc`, the
/// connection may instead carry one gRPC call.
#[derive(Clone, Default)]
pub struct Front {
    profile: Profile,
    unknown_names: UnknownNames,
    /// `None` admits every request, as etcd does.
    admission: Option<Arc<Admission>>,
    reader: Reader,
    /// The gRPC call, if the connection carries one instead of HTTP.
    #[cfg(feature = "grpc")]
    grpc: Option<Box<Call>>,
    has_received: bool,
    exchange: Exchange,
    last_stream: u32,
    is_closed: bool,
    outputs: VecDeque<FrontOutput>,
}

debug_only!(Front { profile, is_closed });

/// The request that is being read or answered.
#[derive(Clone, Debug, Default)]
struct Exchange {
    head: Head,
    body: Body,
    is_read: bool,
    /// Whether a chunked response has started.
    is_streaming: bool,
    /// The calls that await a reply, by stream.
    calls: BTreeMap<u32, Pending>,
    watch: Option<u32>,
    is_paused: bool,
    service: Option<Box<Service>>,
}

#[derive(Clone, Debug)]
enum Pending {
    Request(Request),
    Other,
    ServiceCall(u64),
}

/// A part of a request, in either protocol.
pub(crate) enum Input {
    Call(Request),
    Other {
        path: String,
        body: Vec<u8>,
    },
    Watch(Ask),
    /// The last message of a request that is a stream has been read.
    End,
    #[cfg(feature = "grpc")]
    Resume,
}

/// A message of a response, in either protocol.
#[derive(Clone, Copy)]
pub(crate) enum Outgoing<'a> {
    Response(&'a Request, &'a Response),
    Watch(&'a WatchResponse),
    Json(&'a str),
}

impl Front {
    /// Creates the front end for a new connection. Errors use the format of the etcd version `profile`.
    pub fn new(profile: Profile) -> Self {
        Self {
            profile,
            unknown_names: UnknownNames::of(profile),
            ..Self::default()
        }
    }

    /// Refuses requests with unknown enum names, whatever the profile. A proxy could not pass them on.
    pub fn refuse_unknown_names(&mut self) {
        self.unknown_names = UnknownNames::Refuse;
    }

    /// Answers the HTTP requests that `admission` refuses with status 403. A browser cannot send gRPC without TLS.
    pub fn admit_only(&mut self, admission: Arc<Admission>) {
        self.admission = Some(admission);
    }

    /// Takes the number of bytes that wait because the client does not read. A JSON watch is paused at 1 MiB, and
    /// catches up once 0 is reported.
    pub fn report_unsent(&mut self, bytes: u64) {
        if self.reacts_to_unsent(bytes) {
            self.exchange.is_paused = bytes > 0;
            self.control_flow(if bytes > 0 { Ask::Pause } else { Ask::Resume });
        }
    }

    /// Returns whether [`report_unsent`](Self::report_unsent) would pause or resume a watch.
    pub fn reacts_to_unsent(&self, bytes: u64) -> bool {
        match self.exchange.is_paused {
            true => bytes == 0,
            false => bytes >= MAX_UNSENT && self.exchange.watch.is_some() && !self.is_grpc(),
        }
    }

    /// Handles bytes read from the client, split at any point.
    pub fn received(&mut self, bytes: &[u8]) {
        if self.is_closed || bytes.is_empty() {
            return;
        }
        #[cfg(feature = "grpc")]
        if self.grpc.is_some() || (!self.has_received && Call::starts_with(bytes)) {
            self.grpc.get_or_insert_default().feed(bytes);
            return self.advance();
        }
        self.has_received = true;
        self.reader.feed(bytes);
        self.advance();
    }

    /// Call this when the connection closes. Keep driving the front end until [`is_over`](Self::is_over), so that a
    /// client that was waiting for a lock is removed from the queue.
    pub fn closed(&mut self) {
        self.is_closed = true;
        match &mut self.exchange.service {
            Some(service) => service.abandon(),
            None => self.end(),
        }
        self.advance();
    }

    /// Handles a reply on a stream opened by [`FrontOutput::Ask`]. `now` is in milliseconds.
    pub fn reply(&mut self, stream: u32, reply: Reply, now: u64) {
        if self.exchange.watch == Some(stream) {
            // After `NoLeader`, the Go client ends its watches instead of resuming them.
            let lost = match self.is_grpc() && !self.requires_leader() {
                true => Error::TimeoutDueToConnectionLost,
                false => Error::NoLeader,
            };
            let client = self
                .exchange
                .service
                .as_mut()
                .and_then(|service| service.client.as_mut());
            match (client, reply) {
                (Some(client), Reply::News(response)) => client.watched(&response, now),
                (Some(client), _) => client.watch_lost(now),
                (None, Reply::News(response)) => self.send_message(Outgoing::Watch(&response)),
                (None, Reply::Answer(Err(error))) => self.finish(Err(error.into())),
                (None, Reply::Other { status, body }) if status != 200 => self.respond(&Served { status, body }),
                (None, _) => self.finish(Err(lost.into())),
            }
        } else if let Some(pending) = self.exchange.calls.remove(&stream) {
            self.handle_reply(pending, reply, now);
        }
        self.advance();
    }

    /// Advances the clock to `now`, in milliseconds, and handles the timers that are due.
    pub fn tick(&mut self, now: u64) {
        if let Some(client) = self
            .exchange
            .service
            .as_mut()
            .and_then(|service| service.client.as_mut())
        {
            client.tick(now);
        }
        self.advance();
    }

    /// Returns the time in milliseconds at which [`tick`](Self::tick) is next due, or `None` if no timer is pending.
    pub fn next_tick_ms(&self) -> Option<u64> {
        self.exchange.service.as_ref()?.client.as_ref()?.next_tick_ms()
    }

    /// Returns the next output, or `None` if there is none.
    pub fn poll(&mut self) -> Option<FrontOutput> {
        self.outputs.pop_front()
    }

    /// Returns whether the current request has the metadata [`HAS_LEADER`](crate::etcd::recipes::HAS_LEADER). A member
    /// without a leader must then reject it with [`Error::NoLeader`], and end its watch.
    pub fn requires_leader(&self) -> bool {
        #[cfg(feature = "grpc")]
        if let Some(call) = &self.grpc {
            return call.requires_leader;
        }
        self.exchange.head.requires_leader
    }

    /// Returns whether the connection carries a gRPC call.
    pub fn is_grpc(&self) -> bool {
        cfg_select! {
            feature = "grpc" => self.grpc.is_some(),
            _ => false,
        }
    }

    /// Returns whether the connection is closed and no more outputs will follow.
    pub fn is_over(&self) -> bool {
        self.is_closed && self.exchange.service.is_none() && self.outputs.is_empty()
    }

    fn advance(&mut self) {
        loop {
            while let Some(step) = self.exchange.service.as_mut().and_then(|service| service.poll()) {
                self.serve(step);
            }
            match self.read() {
                Ok(true) => {}
                Ok(false) => return,
                Err(status) => self.finish(Err(status)),
            }
        }
    }

    /// Processes the next piece of the request, and returns whether there was one. A pipelined request waits until the
    /// current one has its response.
    fn read(&mut self) -> Result<bool, ErrorStatus> {
        if self.is_closed {
            return Ok(false);
        }
        #[cfg(feature = "grpc")]
        if let Some(call) = &mut self.grpc {
            let Some(input) = call.next(self.profile)? else {
                return Ok(false);
            };
            self.exchange.head.token.clone_from(&call.token);
            return self.handle_input(input).map(|()| true);
        }
        if self.exchange.body.bytes.len().max(self.reader.unread()) > MAX_TEXT {
            self.exchange.head.closes = true;
            return Err(Error::RequestTooLarge.into());
        }
        if self.exchange.is_read {
            return Ok(false);
        }
        let head = &self.exchange.head;
        let is_stream = head.method == Method::Post && [WATCH, KEEP_ALIVE].contains(&&*head.path);
        let piece = self
            .reader
            .next()
            .map_err(|error| ErrorStatus::new(3, alloc::format!("{error}")))?;
        match piece {
            None => return Ok(false),
            Some(Piece::Head(head)) => {
                // The refusal is no response to this head, so that no page can read it.
                self.check_admission(&head)?;
                if head.expects_continue {
                    self.send(b"HTTP/1.1 100 Continue\r\n\r\n".into());
                }
                self.exchange.head = head;
            }
            Some(Piece::Data(data)) if is_stream => {
                self.exchange
                    .body
                    .objects(data)
                    .into_iter()
                    .try_for_each(|message| self.dispatch(message))?;
            }
            Some(Piece::Data(data)) => self.exchange.body.bytes.extend_from_slice(data),
            Some(Piece::End) => {
                self.exchange.is_read = true;
                let body = core::mem::take(&mut self.exchange.body).bytes;
                match is_stream && body.trim_ascii().is_empty() {
                    true => self.handle_input(Input::End)?,
                    false => self.dispatch(body)?,
                }
            }
        }
        Ok(true)
    }

    fn check_admission(&self, head: &Head) -> Result<(), ErrorStatus> {
        let Some(admission) = &self.admission else {
            return Ok(());
        };
        let checked = admission.check(head.host.as_deref(), head.origin.as_deref(), head.fetch_site.as_deref());
        checked.map_err(|refusal| {
            let subject = match refusal {
                Refusal::Host(host) => format!("the host name {host:?}"),
                Refusal::Page(Some(origin)) => format!("the origin {origin:?}"),
                Refusal::Page(None) => "a web page's origin".into(),
            };
            ErrorStatus::new(
                7,
                format!("the proxy refuses {subject}, unless its option `allow` names it"),
            )
        })
    }

    fn dispatch(&mut self, body: Vec<u8>) -> Result<(), ErrorStatus> {
        let path = self.exchange.head.path.clone();
        let input = match self.exchange.head.method {
            Method::Options => {
                self.finish(Ok(String::new()));
                return Ok(());
            }
            method if method != Method::Post && path.starts_with("/v3/") => {
                return Err(ErrorStatus::new(12, "Method Not Allowed"));
            }
            _ if path == WATCH => Input::Watch(read_watch(&body, self.unknown_names)?),
            _ => read_request(&path, &body, self.unknown_names)?.map_or(Input::Other { path, body }, Input::Call),
        };
        self.handle_input(input)
    }

    fn handle_input(&mut self, input: Input) -> Result<(), ErrorStatus> {
        match input {
            Input::Call(request) => self.call(Pending::Request(request.clone()), Ask::Call(request)),
            Input::Other { path, body } if Service::handles(&path) => {
                self.exchange.service = Some(Box::new(Service::new(&path, &body)?));
            }
            Input::Other { path, body } => self.call(Pending::Other, Ask::Other { path, body }),
            Input::Watch(ask) => self.send_watch_message(ask),
            Input::End => {
                self.exchange.is_read = true;
                self.end_if_answered();
            }
            #[cfg(feature = "grpc")]
            Input::Resume => self.control_flow(Ask::Resume),
        }
        Ok(())
    }

    /// Pauses or resumes the client's watch stream. A service's own watch goes on.
    fn control_flow(&mut self, ask: Ask) {
        if let (Some(stream), None) = (self.exchange.watch, &self.exchange.service) {
            self.ask(stream, ask);
        }
    }

    fn serve(&mut self, step: Step) {
        match step {
            Step::Drive(Output::Call(call)) => self.call(Pending::ServiceCall(call.id), Ask::Call(call.request)),
            Step::Drive(Output::Watch(request)) => {
                self.end_watch();
                self.send_watch_message(Ask::Watch(request));
            }
            Step::Drive(Output::EndWatch) => self.end_watch(),
            Step::Drive(_) => {}
            Step::Line(line) => self.send_message(Outgoing::Json(&line)),
            Step::Done(answer) => self.finish(answer),
        }
    }

    fn handle_reply(&mut self, pending: Pending, reply: Reply, now: u64) {
        let answer = match reply {
            Reply::Other { status, body } => return self.respond(&Served { status, body }),
            Reply::Answer(answer) => answer.map(with_short_nested_headers),
            Reply::Unreachable => Err(Error::NoLeader),
            Reply::Lost | Reply::News(_) => Err(Error::TimeoutDueToConnectionLost),
        };
        let is_grpc = self.is_grpc();
        match (pending, answer, &mut self.exchange.service) {
            (Pending::ServiceCall(id), answer, Some(service)) => service.answer(id, answer, now),
            (Pending::Request(request @ Request::LeaseKeepAlive(_)), Ok(response), _) => {
                self.send_message(Outgoing::Response(&request, &response));
                self.end_if_answered();
            }
            (Pending::Request(request), Ok(response), _) if is_grpc => {
                self.send_message(Outgoing::Response(&request, &response));
                self.finish(Ok(String::new()));
            }
            (Pending::Request(request), Ok(response), _) => {
                self.finish(Ok(request.write_answer(&response, self.profile)));
            }
            (_, answer, _) => self.finish(answer.map(|response| response.to_json()).map_err(ErrorStatus::from)),
        }
    }

    fn open(&mut self) -> u32 {
        self.last_stream = self.last_stream.wrapping_add(1);
        self.last_stream
    }

    fn ask(&mut self, stream: u32, ask: Ask) {
        let token = self.exchange.head.token.clone();
        self.outputs.push_back(FrontOutput::Ask { stream, token, ask });
    }

    fn call(&mut self, pending: Pending, ask: Ask) {
        let stream = self.open();
        self.exchange.calls.insert(stream, pending);
        self.ask(stream, ask);
    }

    fn send_watch_message(&mut self, ask: Ask) {
        let stream = self.exchange.watch.unwrap_or_else(|| self.open());
        self.exchange.watch = Some(stream);
        self.ask(stream, ask);
    }

    fn end_watch(&mut self) {
        if let Some(stream) = self.exchange.watch.take() {
            self.ask(stream, Ask::Close);
        }
    }

    fn send(&mut self, bytes: Vec<u8>) {
        if !self.is_closed && !bytes.is_empty() {
            self.outputs.push_back(FrontOutput::Send(bytes));
        }
    }

    fn send_message(&mut self, message: Outgoing<'_>) {
        #[cfg(feature = "grpc")]
        if let Some(call) = &mut self.grpc {
            return match call.encode(message, self.profile) {
                Ok((bytes, pauses)) => {
                    self.send(bytes);
                    if pauses {
                        self.control_flow(Ask::Pause);
                    }
                }
                Err(status) => self.finish(Err(status)),
            };
        }
        match message {
            Outgoing::Response(request, response) => self.line(&request.write_answer(response, self.profile)),
            Outgoing::Watch(response) => self.line(&response.to_json()),
            Outgoing::Json(line) => self.line(line),
        }
    }

    fn line(&mut self, line: &str) {
        if !core::mem::replace(&mut self.exchange.is_streaming, true) {
            self.send(self.exchange.head.response(200, None));
        }
        self.send(self.exchange.head.response_line(line));
    }

    fn end_if_answered(&mut self) {
        if self.exchange.is_read && self.exchange.calls.is_empty() && self.exchange.watch.is_none() {
            self.finish(Ok(String::new()));
        }
    }

    /// Answers the current request with an error, and closes the connection.
    pub(super) fn abort(&mut self, status: ErrorStatus) {
        self.exchange.head.closes = true;
        self.finish(Err(status));
    }

    fn finish(&mut self, answer: Result<String, ErrorStatus>) {
        self.respond(&Served::of(answer, self.profile));
    }

    fn respond(&mut self, served: &Served) {
        let Served { status, body } = served;
        #[cfg(feature = "grpc")]
        if let Some(call) = &mut self.grpc {
            let bytes = call.finish(served, self.profile);
            self.send(bytes);
            return self.close();
        }
        if self.exchange.is_streaming {
            if *status != 200 {
                self.line(&format!("{{\"error\":{body}}}"));
            }
            self.send(self.exchange.head.response_end());
        } else if *status != 200 && self.is_keep_alive() && self.profile.minor() >= 6 {
            // The gateway wraps a stream's error, even if it is the first message.
            self.send(
                self.exchange
                    .head
                    .response(*status, Some(&format!("{{\"error\":{body}}}"))),
            );
        } else {
            self.send(self.exchange.head.response(*status, Some(body)));
        }
        // If the request was not read completely, the start of the next one is unknown.
        match self.exchange.head.closes || !self.exchange.is_read {
            true => self.close(),
            false => self.end(),
        }
    }

    fn is_keep_alive(&self) -> bool {
        self.exchange.head.method == Method::Post && self.exchange.head.path == KEEP_ALIVE
    }

    fn close(&mut self) {
        if !core::mem::replace(&mut self.is_closed, true) {
            self.outputs.push_back(FrontOutput::Close);
        }
        self.end();
    }

    fn end(&mut self) {
        self.end_watch();
        self.exchange = Exchange::default();
    }
}
