//! One client's connection: HTTP on its side, [`Ask`] and [`Reply`] on the other.

use alloc::boxed::Box;
use alloc::collections::{BTreeMap, VecDeque};
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::http::{self, Body, Head, Piece, Reader};
use super::limits::MAX_TEXT;
use super::refusal::Refusal;
use super::service::{Service, Step};
use super::text::{KEEP_ALIVE, Served, WATCH, read_request, read_watch};
use crate::revision::client::Output;
use crate::revision::{Ask, Error, Profile, Reply, Request};

/// What a [`Front`] wants done, in order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FrontOutput {
    /// Write this to the client.
    Send(Vec<u8>),
    /// Close the connection once that is written.
    Close,
    /// Have this answered, with [`Front::reply`].
    Ask {
        /// This connection's own number for the stream.
        stream: u32,
        /// The client's token; empty for none.
        token: String,
        /// What.
        ask: Ask,
    },
}

/// The gateway for one connection, before whatever answers: for those who put it before a Raft group of their own. It serves locks and elections
/// itself, by requests and watches.
#[derive(Clone, Debug, Default)]
pub struct Front {
    profile: Profile,
    reader: Reader,
    exchange: Exchange,
    last_stream: u32,
    is_closed: bool,
    outputs: VecDeque<FrontOutput>,
}

/// The request that is being read or answered.
#[derive(Clone, Debug, Default)]
struct Exchange {
    head: Head,
    body: Body,
    is_read: bool,
    /// Whether the answer has begun to leave in chunks.
    streams: bool,
    /// What has no answer yet, by its stream.
    calls: BTreeMap<u32, Pending>,
    watch: Option<u32>,
    service: Option<Box<Service>>,
}

#[derive(Clone, Debug)]
enum Pending {
    Request(Request),
    Other,
    OfService(u64),
}

impl Front {
    /// For a new connection. Errors have the form of that version.
    pub fn new(profile: Profile) -> Self {
        Self {
            profile,
            ..Self::default()
        }
    }

    /// Bytes came from the client, in whatever pieces.
    pub fn received(&mut self, bytes: &[u8]) {
        if !self.is_closed {
            self.reader.feed(bytes);
            self.go_on();
        }
    }

    /// The connection is gone. Drive on until [`is_over`](Self::is_over): whoever waited for a lock leaves the queue.
    pub fn closed(&mut self) {
        self.is_closed = true;
        match &mut self.exchange.service {
            Some(service) => service.abandon(),
            None => self.end(),
        }
        self.go_on();
    }

    /// What came on a stream of [`FrontOutput::Ask`].
    pub fn reply(&mut self, stream: u32, reply: Reply, now: u64) {
        if self.exchange.watch == Some(stream) {
            let client = self
                .exchange
                .service
                .as_mut()
                .and_then(|service| service.client.as_mut());
            match (client, reply) {
                (Some(client), Reply::News(news)) => client.watched(&news, now),
                (Some(client), _) => client.watch_lost(now),
                (None, Reply::News(news)) => self.line(&news.to_json()),
                (None, _) => self.finish(Err(Error::NoLeader.into())),
            }
        } else if let Some(pending) = self.exchange.calls.remove(&stream) {
            self.answered(pending, reply, now);
        }
        self.go_on();
    }

    /// The clock reads `now`.
    pub fn tick(&mut self, now: u64) {
        if let Some(client) = self
            .exchange
            .service
            .as_mut()
            .and_then(|service| service.client.as_mut())
        {
            client.tick(now);
        }
        self.go_on();
    }

    /// When [`tick`](Self::tick) has something to do.
    pub fn next_tick_ms(&self) -> Option<u64> {
        self.exchange.service.as_ref()?.client.as_ref()?.next_tick_ms()
    }

    /// The next thing to do, or `None` when there is nothing.
    pub fn poll(&mut self) -> Option<FrontOutput> {
        self.outputs.pop_front()
    }

    /// Whether it will never say anything again.
    pub fn is_over(&self) -> bool {
        self.is_closed && self.exchange.service.is_none() && self.outputs.is_empty()
    }

    fn go_on(&mut self) {
        loop {
            while let Some(step) = self.exchange.service.as_mut().and_then(|service| service.poll()) {
                self.serve(step);
            }
            match self.read() {
                Ok(true) => {}
                Ok(false) => return,
                Err(refusal) => self.finish(Err(refusal)),
            }
        }
    }

    /// Takes a piece of the request, and says whether there was one. The next request waits until this one is answered.
    fn read(&mut self) -> Result<bool, Refusal> {
        if self.is_closed {
            return Ok(false);
        }
        if self.exchange.body.bytes.len().max(self.reader.unread()) > MAX_TEXT {
            self.exchange.head.closes = true;
            return Err(Error::RequestTooLarge.into());
        }
        if self.exchange.is_read {
            return Ok(false);
        }
        let is_stream = [WATCH, KEEP_ALIVE].contains(&&*self.exchange.head.path);
        let piece = self
            .reader
            .next()
            .map_err(|error| Refusal::new(3, alloc::format!("{error}")))?;
        match piece {
            None => return Ok(false),
            Some(Piece::Head(head)) => {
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
                    .try_for_each(|message| self.take(message))?;
            }
            Some(Piece::Data(data)) => self.exchange.body.bytes.extend_from_slice(data),
            Some(Piece::End) => {
                self.exchange.is_read = true;
                let body = core::mem::take(&mut self.exchange.body).bytes;
                match is_stream && body.trim_ascii().is_empty() {
                    true => self.end_if_answered(),
                    false => self.take(body)?,
                }
            }
        }
        Ok(true)
    }

    fn take(&mut self, body: Vec<u8>) -> Result<(), Refusal> {
        let path = self.exchange.head.path.clone();
        if path.starts_with("/v3/") && !self.exchange.head.is_post {
            return Err(Refusal::new(12, "Method Not Allowed"));
        } else if path == WATCH {
            self.ask_of_watches(read_watch(&body)?);
        } else if Service::takes(&path) {
            self.exchange.service = Some(Box::new(Service::new(&path, &body)?));
        } else if let Some(request) = read_request(&path, &body)? {
            self.call(Pending::Request(request.clone()), Ask::Call(request));
        } else {
            self.call(Pending::Other, Ask::Other { path, body });
        }
        Ok(())
    }

    fn serve(&mut self, step: Step) {
        match step {
            Step::Drive(Output::Call(call)) => self.call(Pending::OfService(call.id), Ask::Call(call.request)),
            Step::Drive(Output::Watch(request)) => {
                self.end_watch();
                self.ask_of_watches(Ask::Watch(request));
            }
            Step::Drive(Output::EndWatch) => self.end_watch(),
            Step::Drive(_) => {}
            Step::Line(line) => self.line(&line),
            Step::Done(answer) => self.finish(answer),
        }
    }

    fn answered(&mut self, pending: Pending, reply: Reply, now: u64) {
        let answer = match reply {
            Reply::Other { status, body } => return self.respond(&Served { status, body }),
            Reply::Answer(answer) => answer,
            Reply::Unreachable => Err(Error::NoLeader),
            Reply::Lost | Reply::News(_) => Err(Error::TimeoutDueToConnectionLost),
        };
        match (pending, answer, &mut self.exchange.service) {
            (Pending::OfService(id), answer, Some(service)) => service.answer(id, answer, now),
            (Pending::Request(request @ Request::LeaseKeepAlive(_)), Ok(response), _) => {
                self.line(&request.write_answer(&response, self.profile));
                self.end_if_answered();
            }
            (Pending::Request(request), Ok(response), _) => {
                self.finish(Ok(request.write_answer(&response, self.profile)));
            }
            (_, answer, _) => self.finish(answer.map(|response| response.to_json()).map_err(Refusal::from)),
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

    fn ask_of_watches(&mut self, ask: Ask) {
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
        if !self.is_closed {
            self.outputs.push_back(FrontOutput::Send(bytes));
        }
    }

    fn line(&mut self, line: &str) {
        if !core::mem::replace(&mut self.exchange.streams, true) {
            self.send(http::response(200, None));
        }
        self.send(http::chunk(line));
    }

    fn end_if_answered(&mut self) {
        if self.exchange.is_read && self.exchange.calls.is_empty() && self.exchange.watch.is_none() {
            self.finish(Ok(String::new()));
        }
    }

    fn finish(&mut self, answer: Result<String, Refusal>) {
        self.respond(&Served::of(answer, self.profile));
    }

    fn respond(&mut self, Served { status, body }: &Served) {
        if self.exchange.streams {
            if *status != 200 {
                self.line(&format!("{{\"error\":{body}}}"));
            }
            self.send(http::LAST_CHUNK.into());
        } else {
            self.send(http::response(*status, Some(body)));
        }
        // Behind a request that was not read to its end, nobody knows where the next begins.
        if (self.exchange.head.closes || !self.exchange.is_read) && !core::mem::replace(&mut self.is_closed, true) {
            self.outputs.push_back(FrontOutput::Close);
        }
        self.end();
    }

    fn end(&mut self) {
        self.end_watch();
        self.exchange = Exchange::default();
    }
}
