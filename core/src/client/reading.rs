//! What replies mean: whose they are, and whether a command is given again.

use core::ops::Range;

use alloc::vec::Vec;

use super::error::Error;
use super::greeting::Heard;
use super::line::{NOBODY, Owed, Purpose, State};
use super::machine::{Client, Told, greeted_as};
use super::pubsub::{self, Came};
use crate::cluster::Redirect;

/// What became of a look at a line.
pub(super) enum Looked {
    /// Its decoder's last reply answers this request.
    Reply(u64),
    /// Its decoder's last reply was published.
    Message,
    /// Its decoder's last reply is what a server was asked, as this session wants to know.
    Line(u64),
    /// There is something to write: this piece of the wire, or what the greeting says.
    Send(Option<Range<usize>>),
    /// There may be more.
    Again,
    Nothing,
}

impl Client {
    /// Reads or writes what is next.
    pub(super) fn look_at(&mut self, place: usize) -> Looked {
        let line = &mut self.lines[place];
        if line.link.is_none() {
            return Looked::Nothing;
        }
        if line.state == State::Leaving && !line.is_owing() {
            self.hang_up(place);
            return Looked::Again;
        }
        if !line.words.is_empty() {
            self.words = core::mem::take(&mut line.words);
            return Looked::Send(None);
        }
        let reply = match line.decoder.poll() {
            Err(error) => {
                let address = line.address.clone();
                self.end(place, &Error::Protocol { address, error });
                self.hang_up(place);
                return Looked::Again;
            }
            Ok(reply) => reply,
        };
        let Some(reply) = reply else {
            if line.state != State::Up {
                return Looked::Nothing;
            }
            let piece = line.hand();
            return match piece.is_empty() {
                true => Looked::Nothing,
                false => Looked::Send(Some(piece)),
            };
        };
        if let State::Greeting { .. } = line.state {
            if reply.is_push() {
                return Looked::Again;
            }
            let config = greeted_as(line.purpose, &self.config, self.search.as_ref());
            let heard = line.greeting.reply(&reply, config, &mut line.words);
            self.greeted(place, heard);
            return Looked::Again;
        }
        if let Purpose::Search { link, .. } = line.purpose {
            let reply = reply.to_value();
            self.search_answered(place, link, &reply);
            return Looked::Again;
        }
        if line.purpose == Purpose::Subscriptions {
            let asked = line.owed.front().map_or("", |first| first.name);
            match pubsub::take(&reply, &mut line.held, asked) {
                Came::Message => return Looked::Message,
                Came::Left(name) => {
                    self.follow(&name);
                    return Looked::Again;
                }
                Came::Answer => {}
            }
        } else if reply.is_push() {
            self.pushed(place);
            return Looked::Again;
        }
        if let Purpose::Node { .. } = line.purpose {
            return self.node_replied(place);
        }
        if line.owed.front().is_some_and(|first| line.skipped < first.skip) {
            line.skipped += 1;
            return Looked::Again;
        }
        let redirect = reply.as_bytes().filter(|_| reply.is_error()).and_then(Redirect::parse);
        if redirect.is_some_and(|redirect| self.again(place, &redirect)) {
            return Looked::Again;
        }
        match self.lines[place].settle() {
            Some(owed) if owed.request != NOBODY => Looked::Reply(owed.request),
            Some(_) => Looked::Again,
            // Nothing was asked for.
            None => self.session_at(place).map_or(Looked::Again, Looked::Line),
        }
    }

    /// The greeting came so far.
    pub(super) fn greeted(&mut self, place: usize, heard: Heard) {
        let line = &mut self.lines[place];
        match heard {
            Heard::More => {}
            // It may only have been down when `HELLO` came, and RESP2 would change the types of its replies.
            Heard::Ready if line.is_old && !line.is_rechecked && !matches!(line.purpose, Purpose::Search { .. }) => {
                (line.is_old, line.is_rechecked, line.failures) = (false, true, 0);
                self.has_stood = true;
                self.hang_up(place);
            }
            Heard::Ready => {
                line.is_rechecked &= line.is_old;
                line.state = State::Up;
                line.failures = 0;
                line.heard = self.now;
                match line.purpose {
                    Purpose::Search { link, .. } => self.search_connected(link),
                    _ => self.has_stood = true,
                }
            }
            Heard::Busy => self.hang_up(place),
            Heard::Refused(message) => {
                let address = line.address.clone();
                let error = Error::Refused { address, message };
                match (line.purpose, &mut self.search, &mut self.nodes) {
                    (Purpose::Search { .. }, Some(search), _) => search.refusal = Some(error),
                    (Purpose::Node { .. }, _, Some(nodes)) => nodes.refusal = Some(error),
                    _ => self.end(place, &error),
                }
                self.hang_up(place);
            }
        }
    }

    /// Whether the first command of a line, which was not carried out, is given again.
    fn again(&mut self, place: usize, redirect: &Redirect) -> bool {
        let line = &mut self.lines[place];
        let Some(first) = line.owed.front().copied() else {
            return false;
        };
        let listens = line.purpose == Purpose::Subscriptions;
        let most = match redirect {
            Redirect::Moved { slot, .. } if listens && self.nodes.is_some() => {
                let bytes = line.bytes(&first).to_vec();
                let seen = redirect.clone().seen_at(&line.address);
                line.settle();
                if let Redirect::Moved { address, .. } = seen {
                    self.listen_at(*slot, Some(address), first, &bytes);
                }
                return true;
            }
            Redirect::ClusterDown | Redirect::TryAgain if listens => u32::MAX,
            // What was watched may be elsewhere by now.
            Redirect::Moved { .. } | Redirect::Ask { .. } if self.nodes.is_some() => {
                line.purpose = Purpose::Session { is_broken: true };
                let ended = self.session_at(place).map(Told::Ended);
                let line = &mut self.lines[place];
                let error = Error::SessionLost(line.address.clone());
                line.settle();
                if first.request != NOBODY {
                    self.told.push_back(Told::Failed(first.request, error));
                }
                self.told.extend(ended);
                if let Some(nodes) = &mut self.nodes {
                    nodes.router.refresh(self.now);
                }
                self.route_on();
                return true;
            }
            // In a session the caller knows what stands before it.
            _ if matches!(line.purpose, Purpose::Session { .. }) => return false,
            // The sentinels are asked again.
            Redirect::ReadOnly if self.search.is_some() => u32::MAX,
            // The name may lead to another server by now; if not, that is how it is.
            Redirect::ReadOnly => 1,
            Redirect::Loading | Redirect::MasterDown | Redirect::Unblocked => u32::MAX,
            _ => return false,
        };
        if first.tries >= most || (first.request == NOBODY && !listens) {
            return false;
        }
        let bytes: Vec<u8> = line.bytes(&first).to_vec();
        line.settle();
        if redirect.is_of_a_replica() {
            self.go(place);
        }
        let at = self.now.saturating_add(self.pause(first.tries));
        let owed = Owed {
            tries: first.tries + 1,
            ..first
        };
        self.lines[place].retries.push(at, owed, bytes);
        true
    }

    /// Leaves a server, as soon as it owes nothing more.
    pub(super) fn go(&mut self, place: usize) {
        if self.lines[place].state == State::Up {
            self.lines[place].state = State::Leaving;
            self.look(place);
        }
    }
}
