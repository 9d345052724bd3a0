//! Publishes keyspace notifications. Each server tells only its own subscribers.

use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use quorate::saved;

use crate::base::time::Time;
use crate::redis::data::Stamp;
use crate::redis::keyspace::{Changes, CommandResult, Event, Executed};
use crate::redis::server::{Redis, Subscription};
use crate::redis::text;
use crate::scene::effects::Effects;

/// The classes for which `A` stands.
const ALL: &str = "g$lshzxetd";

/// The letters of `notify-keyspace-events`, in Redis' order and with `A` expanded.
#[derive(Clone, Debug, Default)]
pub(crate) struct EventClasses(String);

impl EventClasses {
    pub(crate) fn parse(value: &[u8]) -> Result<Self, &'static str> {
        let (given, known) = (text(value).replace('A', ALL), format!("{ALL}nKEm"));
        match given.chars().all(|letter| known.contains(letter)) {
            true => Ok(Self(known.chars().filter(|letter| given.contains(*letter)).collect())),
            false => Err("Invalid event class character. Use 'Ag$lshzxeKEtmdn'."),
        }
    }

    pub(crate) fn has(&self, letter: char) -> bool {
        self.0.contains(letter)
    }

    /// Redis 7.0 does not show `n` next to `A`.
    pub(crate) fn describe(&self) -> String {
        self.0.replace(ALL, "A").replace("An", "A")
    }
}

impl Redis {
    /// Executes a guest's command on the data, and publishes its events.
    pub(crate) fn run_and_notify(
        &mut self,
        stamp: Stamp,
        resp3: bool,
        name: &str,
        args: &[&[u8]],
        effects: &mut Effects,
    ) -> (CommandResult, Changes) {
        let before = self.event_classes().map(|_| self.data.tables.clone());
        let (answer, changed) = Arc::make_mut(&mut self.data).run(stamp, resp3, name, args);
        if let (Some(before), Ok(_)) = (&before, &answer) {
            let command = Executed {
                name,
                args,
                database: stamp.database,
                now_ms: stamp.now_ms.cast_signed(),
                before,
                after: &self.data.tables,
                changed: &changed,
            };
            for event in command.events() {
                self.notify(event, effects);
            }
        }
        (answer, changed)
    }

    /// Does the same on a replica. `words` are a stamp and a command.
    pub(crate) fn replay_and_notify<T: AsRef<[u8]>>(&mut self, words: &[T], now: Time, effects: &mut Effects) {
        self.notify_expired(now, effects);
        if self.event_classes().is_none() {
            Arc::make_mut(&mut self.data).replay(words);
        } else if let [stamp, name, args @ ..] = &Vec::from_iter(words.iter().map(AsRef::as_ref))[..]
            && let Ok(stamp) = saved::decode(stamp)
        {
            drop(self.run_and_notify(stamp, false, &text(name), args, effects));
        }
    }

    /// Publishes the keys that have expired since the last call. Call this at each tick, and before a command.
    pub(crate) fn notify_expired(&mut self, now: Time, effects: &mut Effects) {
        let date = self.date_ms(now).cast_signed();
        let Some(process) = &mut self.process else { return };
        // A real replica gets a `DEL` from its master.
        let (class, name) = if process.server.is_primary() {
            ('x', "expired")
        } else {
            ('g', "del")
        };
        let since = process.admin.expiry_notified_ms.replace(date).unwrap_or(date);
        if since < date && self.event_classes().is_some() {
            for (database, table) in &self.data.tables {
                for key in table.expired_keys(since, date) {
                    self.notify((class, name, (*database, key)), effects);
                }
            }
        }
    }

    fn notify(&self, (class, name, (database, key)): Event<'_>, effects: &mut Effects) {
        let Some(classes) = self.event_classes().filter(|classes| classes.has(class)) else {
            return;
        };
        let name = name.as_bytes();
        for (letter, prefix, suffix, message) in [('K', "keyspace", key, name), ('E', "keyevent", name, key)] {
            if classes.has(letter) {
                let channel = [format!("__{prefix}@{database}__:").as_bytes(), suffix].concat();
                self.publish(Subscription::Channel, &channel, message, effects);
            }
        }
    }

    /// Returns `None` if notifications are off.
    fn event_classes(&self) -> Option<&EventClasses> {
        let classes = &self.process.as_ref()?.admin.options.event_classes;
        (classes.has('K') || classes.has('E')).then_some(classes)
    }
}
