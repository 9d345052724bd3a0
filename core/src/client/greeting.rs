//! What is said over a new connection before anything else: who we are, which protocol, which database.

use alloc::collections::VecDeque;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::config::Config;
use crate::resp::{View, encode_command};

/// What a reply will answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Word {
    Hello,
    Auth,
    Select,
    /// Whether the server tells of changes.
    Tracking,
    /// Old servers and proxies may not know it, and do without.
    Optional,
}

/// How far it is.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Heard {
    /// Replies are to come.
    More,
    /// The connection can be used.
    Ready,
    /// The server has no time now.
    Busy,
    /// It does not want us.
    Refused(String),
}

#[derive(Clone, Debug, Default)]
pub(super) struct Greeting {
    owed: VecDeque<Word>,
    /// `HELLO` was not understood: all is said again as before it existed.
    is_old: bool,
    /// Whether commands that read are to be served by a replica (`READONLY`).
    pub(super) is_reader: bool,
    /// Whether the server tells over this connection which keys changed that were read there.
    pub(super) tracks: bool,
}

impl Greeting {
    /// Begins with `HELLO`, in one write with all that follows; or without, where it was answered by hanging up.
    pub(super) fn begin(&mut self, config: &Config, knows_hello: bool, out: &mut Vec<u8>) -> Heard {
        self.owed.clear();
        (self.is_old, self.tracks) = (false, false);
        if !knows_hello {
            return self.begin_old(config, out);
        }
        let mut hello: Vec<&[u8]> = alloc::vec![b"HELLO", b"3"];
        if let Some(password) = &config.password {
            let user = config.username.as_deref().unwrap_or("default");
            hello.extend([&b"AUTH"[..], user.as_bytes(), password.as_bytes()]);
        }
        if let Some(name) = &config.name {
            hello.extend([&b"SETNAME"[..], name.as_bytes()]);
        }
        self.say(Word::Hello, &hello, out);
        self.say(Word::Optional, &[b"CLIENT", b"SETINFO", b"LIB-NAME", b"quorate"], out);
        let version = env!("CARGO_PKG_VERSION").as_bytes();
        self.say(Word::Optional, &[b"CLIENT", b"SETINFO", b"LIB-VER", version], out);
        self.select(config, out);
        if config.cache_bytes > 0 {
            self.say(Word::Tracking, &[b"CLIENT", b"TRACKING", b"ON"], out);
        }
        Heard::More
    }

    /// Waits for any reply, where nothing else has to be said.
    pub(super) fn ping(&mut self, out: &mut Vec<u8>) -> Heard {
        self.say(Word::Optional, &[b"PING"], out);
        Heard::More
    }

    /// In the words of RESP2.
    fn begin_old(&mut self, config: &Config, out: &mut Vec<u8>) -> Heard {
        self.is_old = false;
        if let Some(password) = &config.password {
            let user = config.username.as_ref().map(String::as_bytes);
            let argv = [&b"AUTH"[..]].into_iter().chain(user).chain([password.as_bytes()]);
            self.say(Word::Auth, &argv.collect::<Vec<_>>(), out);
        }
        if let Some(name) = &config.name {
            self.say(Word::Optional, &[b"CLIENT", b"SETNAME", name.as_bytes()], out);
        }
        self.select(config, out);
        match self.owed.is_empty() {
            true => Heard::Ready,
            false => Heard::More,
        }
    }

    /// What a connection is about.
    fn select(&mut self, config: &Config, out: &mut Vec<u8>) {
        if config.database != 0 {
            let number = config.database.to_string();
            self.say(Word::Select, &[b"SELECT", number.as_bytes()], out);
        }
        if self.is_reader {
            self.say(Word::Optional, &[b"READONLY"], out);
        }
    }

    fn say(&mut self, word: Word, argv: &[&[u8]], out: &mut Vec<u8>) {
        self.owed.push_back(word);
        encode_command(argv, out);
    }

    /// Takes the next reply. More to write is appended to `out`.
    pub(super) fn reply(&mut self, reply: &View<'_>, config: &Config, out: &mut Vec<u8>) -> Heard {
        let word = self.owed.pop_front();
        if let Some(error) = reply.as_bytes().filter(|_| reply.is_error()) {
            let is = |names: &[&[u8]]| names.iter().any(|name| error.starts_with(name));
            let refused = || Heard::Refused(String::from_utf8_lossy(error).into_owned());
            match word {
                _ if is(&[b"LOADING", b"BUSY", b"ERR max number of clients"]) => return Heard::Busy,
                // Behind a `HELLO` that was not understood, nothing else was either.
                _ if self.is_old => {}
                Some(Word::Hello) if is(&[b"NOAUTH", b"WRONGPASS", b"NOPERM", b"DENIED"]) => return refused(),
                Some(Word::Hello) => self.is_old = true,
                Some(Word::Auth | Word::Select) => return refused(),
                Some(Word::Optional | Word::Tracking) | None => {}
            }
        } else if word == Some(Word::Tracking) {
            // In RESP2 it would say yes, and tell nothing.
            self.tracks = !self.is_old;
        }
        match (self.owed.is_empty(), self.is_old) {
            (false, _) => Heard::More,
            (true, true) => self.begin_old(config, out),
            (true, false) => Heard::Ready,
        }
    }
}
