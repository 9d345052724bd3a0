//! What a client is asked for: commands, transactions and subscriptions, and that nobody waits for them any more.

use core::ops::Range;

use alloc::vec::Vec;

use super::config::Servers;
use super::error::Error;
use super::line::{NOBODY, Owed, Purpose, State};
use super::machine::{Client, SHARED, Told};
use super::pubsub::Channels;
use crate::cluster::{Nature, ReadPolicy, key_slot};
use crate::resp::{encode_command, with_slices};

impl Client {
    /// Takes a command, and gives the number that its [`Output::Done`](super::Output::Done) or [`Output::Failed`](super::Output::Failed) will have.
    ///
    /// # Errors
    /// [`Error::EmptyCommand`], [`Error::ChangesConnection`], [`Error::Full`], [`Error::NoServers`]; [`Error::Cluster`] for one that no cluster takes, as
    /// for keys of several slots.
    pub fn submit<A: AsRef<[u8]>>(&mut self, argv: &[A], now: u64) -> Result<u64, Error> {
        with_slices(argv, |argv| {
            let nature = self.check(argv)?;
            let taken = self.take(nature, argv, now);
            self.route_on();
            taken
        })
    }

    /// Takes commands that are wanted together, and gives their numbers, which follow each other. Either all are taken or none.
    ///
    /// # Errors
    /// As [`submit`](Self::submit).
    pub fn submit_all<A: AsRef<[u8]>>(&mut self, commands: &[Vec<A>], now: u64) -> Result<Range<u64>, Error> {
        let natures = commands.iter().map(|argv| with_slices(argv, |argv| self.check(argv)));
        let natures: Vec<Nature> = natures.collect::<Result<_, _>>()?;
        let first = self.numbers + 1;
        let mut taken = Ok(first);
        for (argv, nature) in commands.iter().zip(natures) {
            taken = with_slices(argv, |argv| self.take(nature, argv, now));
            if taken.is_err() {
                // No node of a cluster has its keys together. What was taken before has not left the router.
                for request in first..self.numbers {
                    self.cancel_route(request);
                    self.uncached(request);
                }
                self.told
                    .retain(|told| !matches!(told, Told::Reply(request, _) if *request >= first));
                break;
            }
        }
        self.route_on();
        taken.map(|_| first..self.numbers + 1)
    }

    fn take(&mut self, nature: Nature, argv: &[&[u8]], now: u64) -> Result<u64, Error> {
        let Nature {
            waits,
            is_readonly,
            name,
            ..
        } = nature;
        let owed = Owed {
            name,
            is_harmless: is_readonly,
            ..self.owed(now, waits.most())
        };
        if let Some(cache) = self.cache.as_mut().filter(|_| !waits.is_alone()) {
            cache.wrote(argv);
            if let Some(known) = cache.ask(owed.request, argv) {
                self.told.push_back(Told::Reply(owed.request, known));
                return Ok(owed.request);
            }
        }
        if self.nodes.is_some() {
            let taken = self.route(&owed, now, |router| router.submit(argv, now));
            if taken.is_err() {
                self.uncached(owed.request);
            }
            return taken;
        }
        let place = match () {
            () if waits.is_alone() => self.idle(),
            () if is_readonly && self.search.is_some() && self.config.reads != ReadPolicy::Primary => {
                let place = self.known_or_new(self.reader, Purpose::Reader);
                self.reader = Some(place);
                place
            }
            () => SHARED,
        };
        Ok(self.push(place, owed, now, |wire| encode_command(argv, wire)))
    }

    /// Takes a command of which no table says where its keys are, as those of modules. In a cluster it goes to the node of `key`, and is taken for one that
    /// writes.
    ///
    /// # Errors
    /// As [`submit`](Self::submit).
    pub fn submit_for<A: AsRef<[u8]>>(&mut self, key: &[u8], argv: &[A], now: u64) -> Result<u64, Error> {
        if self.nodes.is_none() {
            return self.submit(argv, now);
        }
        with_slices(argv, |argv| {
            let waits = self.check(argv)?.waits;
            let owed = self.owed(now, waits.most());
            if let Some(cache) = &mut self.cache {
                cache.wrote(&[b"DEL", key]);
            }
            let taken = self.route(&owed, now, |router| router.submit_to_slot(argv, key_slot(key), now));
            self.route_on();
            taken
        })
    }

    /// Takes the commands of a transaction, without `MULTI` and `EXEC`. The reply is that of `EXEC`.
    ///
    /// # Errors
    /// As [`submit`](Self::submit).
    pub fn submit_transaction<A: AsRef<[u8]>>(&mut self, commands: &[Vec<A>], now: u64) -> Result<u64, Error> {
        let commands: Vec<Vec<&[u8]>> = commands
            .iter()
            .map(|argv| argv.iter().map(AsRef::as_ref).collect())
            .collect();
        for argv in &commands {
            self.check(argv)?;
        }
        if let Some(cache) = &mut self.cache {
            commands.iter().for_each(|argv| cache.wrote(argv));
        }
        let owed = Owed {
            name: "exec",
            skip: u32::try_from(commands.len() + 1).unwrap_or(u32::MAX),
            ..self.owed(now, Some(0))
        };
        if self.nodes.is_some() {
            let taken = self.route(&owed, now, |router| router.submit_transaction(&commands, now));
            self.route_on();
            return taken;
        }
        Ok(self.push(SHARED, owed, now, |wire| {
            encode_command(&[b"MULTI"], wire);
            commands.iter().for_each(|argv| encode_command(argv, wire));
            encode_command(&[b"EXEC"], wire);
        }))
    }

    /// Subscribes to a channel, or to those that a pattern matches. Its [`Output::Done`](super::Output::Done) says that it has begun; what is published comes as
    /// [`Output::Message`](super::Output::Message). It goes on over the next connection when one is lost.
    pub fn subscribe(&mut self, channels: Channels, name: &[u8], now: u64) -> u64 {
        self.listen(channels, channels.words()[0], name, now)
    }

    /// Ends a subscription. Its [`Output::Done`](super::Output::Done) says that it has ended.
    pub fn unsubscribe(&mut self, channels: Channels, name: &[u8], now: u64) -> u64 {
        self.listen(channels, channels.words()[1], name, now)
    }

    fn listen(&mut self, channels: Channels, word: &'static str, name: &[u8], now: u64) -> u64 {
        let place = match channels {
            Channels::Sharded if self.nodes.is_some() => self.shard_of(name),
            _ => {
                let place = self.known_or_new(self.subscriber, Purpose::Subscriptions);
                self.subscriber = Some(place);
                place
            }
        };
        let owed = Owed {
            name: word,
            is_harmless: true,
            ..self.owed(now, Some(0))
        };
        self.push(place, owed, now, |wire| encode_command(&[word.as_bytes(), name], wire))
    }

    /// Nobody waits for a request any more: it has neither [`Output::Done`](super::Output::Done) nor [`Output::Failed`](super::Output::Failed). What was not sent yet never is. One that waits for
    /// others at the server loses its connection, or it would take what comes next from them.
    ///
    /// # Errors
    /// [`Error::UnknownRequest`].
    pub fn cancel(&mut self, request: u64, now: u64) -> Result<(), Error> {
        self.now = now;
        let unknown = Error::UnknownRequest(request);
        if request == NOBODY {
            return Err(unknown);
        }
        if let Some(cache) = &mut self.cache {
            cache.ended(request);
        }
        if self.cancel_route(request) {
            self.route_on();
            return Ok(());
        }
        let place = self
            .lines
            .iter_mut()
            .position(|line| line.cancel(request))
            .ok_or(unknown)?;
        if self.lines[place].purpose == Purpose::Alone && self.lines[place].is_owing() {
            self.hang_up(place);
        }
        Ok(())
    }

    /// Who logs in, and with what, has changed: all connections that stand are told so, and those to come. Sessions keep theirs, and so do sentinels. Tokens that run
    /// out are renewed by this in time.
    pub fn login(&mut self, username: Option<&str>, password: &str, now: u64) {
        self.config.username = username.map(Into::into);
        self.config.password = Some(password.into());
        let words = [Some("AUTH"), username, Some(password)];
        let words: Vec<&[u8]> = words.iter().flatten().map(|word| word.as_bytes()).collect();
        for place in 0..self.lines.len() {
            let is_ours = !matches!(
                self.lines[place].purpose,
                Purpose::Session { .. } | Purpose::Search { .. } | Purpose::Spare
            );
            if is_ours && self.lines[place].state == State::Up {
                self.push(place, Owed::nobodys(), now, |wire| encode_command(&words, wire));
            }
        }
    }

    /// What a command is that can be taken now.
    pub(super) fn check(&mut self, argv: &[&[u8]]) -> Result<Nature, Error> {
        if argv.is_empty() {
            return Err(Error::EmptyCommand);
        }
        let is_set = match self.config.servers {
            Servers::One(_) => true,
            Servers::Sentinels { .. } => self.search.is_some(),
            Servers::Cluster { .. } => self.nodes.is_some(),
        };
        if !is_set {
            return Err(Error::NoServers);
        }
        let waiting = match self.nodes {
            Some(_) => self.waiting(),
            None => self.lines[SHARED].waiting(),
        };
        if waiting > self.config.max_waiting {
            return Err(Error::Full(waiting));
        }
        let nature = self.recent.nature(argv);
        match nature.instead {
            Some((name, instead)) => Err(Error::changes(name, instead)),
            None => Ok(nature),
        }
    }

    /// What a new command has to have; `waits` is how long it may wait at the server.
    pub(super) fn owed(&mut self, now: u64, waits: Option<u64>) -> Owed {
        self.numbers += 1;
        let deadline = match (self.config.timeout_ms, waits) {
            (0, _) | (_, None) => u64::MAX,
            (timeout, Some(waits)) => now.saturating_add(timeout).saturating_add(waits),
        };
        Owed {
            request: self.numbers,
            deadline,
            ..Owed::nobodys()
        }
    }
}
