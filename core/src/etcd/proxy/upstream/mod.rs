//! A [`Proxy`] whose upstream streams are HTTP connections to the members' gateways.

mod fragments;
mod slow;

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use serde_json::Value;

use super::Proxy;
use crate::etcd::api::document::write;
use crate::etcd::api::{Ask, Error, NO_HANDLER, Profile, Reply, Request, StreamId, WatchCreateRequest, WatchResponse};
use crate::etcd::proxy;
use crate::etcd::wire::http::{self, Body, Head, Malformed, Piece, Reader};
use crate::etcd::wire::limits::{LONG_RESPONSE, MAX_RESPONSE};
use crate::etcd::wire::sockets::{LinkId, Output, Sockets};
use crate::etcd::wire::status::ErrorStatus;
use crate::etcd::wire::text::{KEEP_ALIVE, Served, WATCH};
use fragments::Fragments;

/// The maximum number of idle connections kept for reuse.
const MAX_IDLE: usize = 64;
const MEMBER_LIST: &str = "/v3/cluster/member/list";

const GRPC_ONLY: &str = "does not answer in HTTP/1, which the proxy needs. If etcd has --listen-client-http-urls, \
    this port speaks only gRPC: give the proxy those URLs. If the port has TLS, use https://";
const GATEWAY_OFF: &str = "has no JSON gateway, which the proxy needs: start etcd with --enable-grpc-gateway=true";

#[derive(Clone, Debug)]
pub(crate) struct Upstream {
    pub(crate) proxy: Proxy,
    /// The proxy's own client URL, and the members' URLs.
    url: String,
    member_urls: Vec<String>,
    links: BTreeMap<LinkId, Link>,
    by_stream: BTreeMap<StreamId, LinkId>,
    idle: BTreeSet<(u32, LinkId)>,
    /// For each member that has been reached: why its gateway cannot be used, or `None` if it has answered.
    problems: BTreeMap<u32, Option<&'static str>>,
    next_check: Option<u64>,
}

#[derive(Clone, Debug, Default)]
struct Link {
    member: u32,
    /// The bytes buffered while connecting; `None` once connected.
    unsent: Option<Vec<u8>>,
    /// The stream that uses the connection, and the message that opened it.
    carries: Option<(StreamId, Ask)>,
    reader: Reader,
    head: Head,
    body: Body,
    fragments: Fragments,
    sent_at: u64,
    /// Whether the connection checks the member of a slow request.
    is_check: bool,
}

impl Upstream {
    pub(crate) fn new(proxy: Proxy, url: String, member_urls: Vec<String>) -> Self {
        Self {
            proxy,
            url,
            member_urls,
            links: BTreeMap::new(),
            by_stream: BTreeMap::new(),
            idle: BTreeSet::new(),
            problems: BTreeMap::new(),
            next_check: None,
        }
    }

    /// Sends the proxy's messages for members, and returns its next reply for a client.
    pub(crate) fn poll(&mut self, sockets: &mut Sockets) -> Option<(StreamId, Reply)> {
        loop {
            match self.proxy.poll()? {
                proxy::Output::Reply { stream, reply } => return Some((stream, self.explain(&reply).unwrap_or(reply))),
                proxy::Output::Ask {
                    stream,
                    ask: Ask::Close,
                    ..
                } => {
                    if let Some(&link) = self.by_stream.get(&stream) {
                        self.remove(link);
                        sockets.outputs.push_back(Output::Close { link });
                    }
                }
                proxy::Output::Ask {
                    member,
                    stream,
                    token,
                    ask,
                } => self.send(member, stream, &token, ask, sockets),
            }
        }
    }

    /// Returns a failure with its cause and remedy, if no member's gateway answers.
    fn explain(&self, reply: &Reply) -> Option<Reply> {
        match reply {
            Reply::Lost | Reply::Answer(Err(Error::TimeoutDueToConnectionLost)) => {}
            Reply::Other { status: 404, body } if body.starts_with(NO_HANDLER) => {}
            _ => return None,
        }
        let describe = |(member, problem): (&u32, &Option<&str>)| {
            let (host, _) = http::split_url(self.url_of(*member));
            problem.map(|problem| alloc::format!("the member {host} {problem}"))
        };
        let message = self.problems.iter().map(describe).collect::<Option<Vec<_>>>()?.pop()?;
        let Served { status, body } = ErrorStatus::new(14, message).served(Profile::Latest);
        Some(Reply::Other { status, body })
    }

    fn url_of(&self, member: u32) -> &str {
        self.member_urls.get(member as usize).map_or("localhost", |url| url)
    }

    fn send(&mut self, member: u32, stream: StreamId, token: &str, ask: Ask, sockets: &mut Sockets) {
        let known = self.by_stream.get(&stream).copied();
        let url = self.url_of(member);
        let on_stream = |path, line: &str| match known {
            Some(_) => http::chunk(line),
            None => [http::request(url, path, token, None), http::chunk(line)].concat(),
        };
        let bytes = match &ask {
            Ask::Call(request @ Request::LeaseKeepAlive(_)) => on_stream(KEEP_ALIVE, &request.to_json()),
            Ask::Call(request) => http::request(url, request.path(), token, Some(request.to_json().as_bytes())),
            Ask::Other { path, body } => http::request(url, path, token, Some(body)),
            Ask::Watch(request) => {
                // A member is silent while it encodes a message, and a large one takes longer than the timeout.
                let request = WatchCreateRequest {
                    fragment: true,
                    ..request.clone()
                };
                on_stream(WATCH, &request.to_json())
            }
            Ask::Progress => on_stream(WATCH, r#"{"progress_request":{}}"#),
            Ask::Cancel(_) | Ask::Close | Ask::Pause | Ask::Resume => return,
        };
        let idle = || {
            self.idle
                .range((member, 0)..=(member, LinkId::MAX))
                .next()
                .map(|(_, link)| *link)
        };
        let id = known.or_else(idle).unwrap_or_else(|| sockets.connect(member));
        self.idle.remove(&(member, id));
        self.by_stream.insert(stream, id);
        let link = self.links.entry(id).or_insert_with(|| Link {
            member,
            unsent: Some(Vec::new()),
            ..Link::default()
        });
        if known.is_none() {
            (link.sent_at, _) = self.proxy.now_and_timeout();
            link.head = Head::default();
        }
        link.carries.get_or_insert((stream, ask));
        match &mut link.unsent {
            Some(unsent) => unsent.extend(bytes),
            None => sockets.send(id, bytes),
        }
        self.schedule_check();
    }

    pub(crate) fn connected(&mut self, id: LinkId, sockets: &mut Sockets) {
        if let Some(bytes) = self.links.get_mut(&id).and_then(|link| link.unsent.take()) {
            sockets.send(id, bytes);
            self.schedule_check();
        }
    }

    pub(crate) fn received(&mut self, id: LinkId, bytes: &[u8], now: u64, sockets: &mut Sockets) {
        if !self.read(id, bytes, now).is_ok_and(|keep_open| keep_open) {
            self.closed(id, now);
            sockets.outputs.push_back(Output::Close { link: id });
        }
    }

    /// Processes bytes from a member. Returns whether to keep the connection open.
    fn read(&mut self, id: LinkId, bytes: &[u8], now: u64) -> Result<bool, Malformed> {
        let Some(link) = self.links.get_mut(&id) else {
            return Ok(true);
        };
        if (link.body.bytes.len() + link.fragments.size()).saturating_add(bytes.len()) > MAX_RESPONSE {
            return Err(Malformed::Other(LONG_RESPONSE));
        }
        if let Some((stream, _)) = &link.carries {
            self.proxy.receiving(*stream, now);
        }
        link.reader.feed(bytes);
        // A gRPC server begins with a SETTINGS frame.
        if link.head.status == 0 && matches!(bytes, [0, 0, _, 4, ..]) {
            self.problems.insert(link.member, Some(GRPC_ONLY));
        }
        while let Some(piece) = link.reader.next()? {
            if let (true, &Piece::Head(Head { status, .. })) = (link.is_check, &piece) {
                self.checked(id, status, now);
                return Ok(false);
            }
            let (stream, ask) = link
                .carries
                .as_ref()
                .ok_or(Malformed::Other("a response without a request"))?;
            let is_api = !matches!(ask, Ask::Other { path, .. } if !path.starts_with("/v3/"));
            match piece {
                Piece::Head(_) => _ = self.problems.insert(link.member, None),
                Piece::End if is_api && link.body.bytes.starts_with(NO_HANDLER.as_bytes()) => {
                    self.problems.insert(link.member, Some(GATEWAY_OFF));
                }
                _ => {}
            }
            match (
                piece,
                matches!(ask, Ask::Watch(_) | Ask::Call(Request::LeaseKeepAlive(_))),
            ) {
                (Piece::Head(head), _) => link.head = head,
                (Piece::Data(data), true) => {
                    for message in link.body.objects(data) {
                        let whole = match reply(ask, link.head.status, &message) {
                            Reply::News(response) => link.fragments.add(response).map(Reply::News),
                            reply => Some(reply),
                        };
                        if let Some(reply) = whole {
                            self.proxy.reply(*stream, reply, now);
                        }
                    }
                }
                (Piece::Data(data), false) => link.body.bytes.extend_from_slice(data),
                (Piece::End, true) => return Ok(false),
                (Piece::End, false) => {
                    let mut body = core::mem::take(&mut link.body).bytes;
                    if let Ask::Other { path, .. } = ask
                        && path == MEMBER_LIST
                    {
                        body = with_client_url(&body, &self.url).unwrap_or(body);
                    }
                    self.proxy.reply(*stream, reply(ask, link.head.status, &body), now);
                    self.by_stream.remove(stream);
                    link.carries = None;
                    self.idle.insert((link.member, id));
                    return Ok(!link.head.closes && self.idle.len() <= MAX_IDLE && link.reader.unread() == 0);
                }
            }
        }
        Ok(true)
    }

    pub(crate) fn closed(&mut self, id: LinkId, now: u64) {
        if let Some(Link {
            carries: Some((stream, _)),
            unsent,
            member,
            ..
        }) = self.remove(id)
        {
            if unsent.is_none() {
                self.problems.entry(member).or_insert(Some(GRPC_ONLY));
            }
            self.proxy
                .reply(stream, unsent.map_or(Reply::Lost, |_| Reply::Unreachable), now);
        }
    }

    fn remove(&mut self, id: LinkId) -> Option<Link> {
        let link = self.links.remove(&id)?;
        self.idle.remove(&(link.member, id));
        if let Some((stream, _)) = &link.carries {
            self.by_stream.remove(stream);
        }
        Some(link)
    }
}

/// Replaces each member's client URLs in a member list, so that clients which discover members stay with the proxy.
fn with_client_url(list: &[u8], url: &str) -> Option<Vec<u8>> {
    let mut list: Value = serde_json::from_slice(list).ok()?;
    for member in list.get_mut("members")?.as_array_mut()? {
        member
            .as_object_mut()?
            .insert("clientURLs".into(), Value::from([url].as_slice()));
    }
    Some(write(&list).into())
}

fn reply(ask: &Ask, status: u16, body: &[u8]) -> Reply {
    let verbatim = || Reply::Other {
        status,
        body: String::from_utf8_lossy(body).into(),
    };
    match ask {
        Ask::Watch(_) => WatchResponse::from_json(body).map_or(Reply::Lost, Reply::News),
        Ask::Call(request) => match request.read_result(body) {
            Ok(answer) => Reply::Answer(answer),
            // The member's etcd version does not have this path.
            Err(_) if status == 404 => verbatim(),
            Err(_) => Reply::Lost,
        },
        _ => verbatim(),
    }
}
