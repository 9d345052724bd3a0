//! Replies and messages from instances. Those to `PING` show whether an instance is available.

use alloc::string::String;
use alloc::vec::Vec;

use super::instance::Flags;
use super::links::{LinkKind, PendingKind};
use crate::resp::Value;
use crate::sentinel::machine::{LinkId, Millis, Sentinel};
use crate::sentinel::reports::error::Error;
use crate::sentinel::reports::trace::Trace;

impl Sentinel {
    pub(crate) fn command_reply(
        &mut self,
        id: LinkId,
        link_index: usize,
        reply: &Value,
        now: Millis,
    ) -> Result<(), Error> {
        let Some(pending) = self.links[link_index].pop_pending() else {
            return Err(Error::UnexpectedReply(id));
        };
        let owner_exists = self.instances.exists(pending.owner, pending.serial);
        match pending.kind {
            // A PING reply applies to the link, even if its instance was removed (`sentinelPingReplyCallback`).
            PendingKind::Ping => self.ping_reply(link_index, pending.owner, owner_exists, reply, now),
            _ if !owner_exists => {}
            PendingKind::Info => match reply {
                Value::BulkString(text) | Value::Verbatim { data: text, .. } => {
                    self.refresh_info(pending.owner, text, now);
                }
                _ => self.trace_ignored_reply(pending.owner, "INFO"),
            },
            PendingKind::Hello => {
                if !reply_is_error(reply) {
                    self.instances[pending.owner].set_last_published(now);
                }
            }
            PendingKind::Ask => self.ask_reply(pending.owner, reply, now),
            PendingKind::Ignore => {}
        }
        Ok(())
    }

    pub(crate) fn trace_ignored_reply(&mut self, index: usize, command: &str) {
        self.trace(|sentinel| Trace::ReplyIgnored {
            instance: sentinel.instances[index].name.clone(),
            command: command.into(),
        });
    }

    /// Processes a PING reply. Any reply shows that the link works, but only some show that the instance is available
    /// (`sentinelPingReplyCallback`).
    fn ping_reply(&mut self, link_index: usize, index: usize, owner_exists: bool, reply: &Value, now: Millis) {
        let (text, simple) = match reply {
            Value::SimpleString(text) | Value::SimpleError(text) | Value::BulkError(text) => (&text[..], true),
            _ => (&[][..], false),
        };
        let is_available = simple
            && [&b"PONG"[..], b"LOADING", b"MASTERDOWN"]
                .iter()
                .any(|word| text.starts_with(word));
        let ping_sent = self.links[link_index].record_pong(is_available, now);
        if ping_sent.is_some_and(|sent| now.saturating_sub(sent) > self.config.timing.ping) {
            self.schedule_users(link_index);
        }
        if !owner_exists {
            return;
        }
        let instance = &mut self.instances[index];
        if is_available {
            if text.starts_with(b"PONG") && instance.is(Flags::MASTER_REBOOT) {
                instance.clear(Flags::MASTER_REBOOT);
                self.schedule.wake(index);
            }
            if instance.is(Flags::S_DOWN) {
                self.schedule.wake(index);
            }
            return;
        }
        if text.starts_with(b"BUSY") && instance.is(Flags::S_DOWN) && !instance.is(Flags::SCRIPT_KILL_SENT) {
            instance.set(Flags::SCRIPT_KILL_SENT);
            let argv = Vec::from([self.renamed(index, "SCRIPT"), "KILL".into()]);
            self.send(index, PendingKind::Ignore, argv);
        }
        self.trace(|sentinel| Trace::PongRefused {
            instance: sentinel.instances[index].name.clone(),
            reply: String::from_utf8_lossy(text).into_owned(),
        });
    }

    pub(crate) fn pubsub_reply(&mut self, link_index: usize, reply: &Value, now: Millis) {
        let (Value::Array(items) | Value::Push(items)) = reply else {
            // A reply to a handshake command, sent before `SUBSCRIBE`.
            self.links[link_index].record_pubsub_handshake_reply();
            // Without authentication no hello will arrive. As in Redis, the instance is `disconnected` until `AUTH`
            // succeeds.
            if matches!(reply, Value::SimpleError(text) if text.starts_with(b"NOAUTH")) {
                self.close_connection(link_index, LinkKind::PubSub);
            }
            return;
        };
        match &items[..] {
            [
                Value::BulkString(kind),
                Value::BulkString(_),
                Value::BulkString(payload),
            ] if &kind[..] == b"message" => {
                self.pubsub_message(link_index, payload, now);
            }
            _ => self.links[link_index].record_pubsub_activity(now),
        }
    }

    pub(crate) fn pubsub_message(&mut self, link_index: usize, payload: &[u8], now: Millis) {
        // This sentinel's own hellos count too: they show that the link is alive.
        self.links[link_index].record_pubsub_activity(now);
        if self.check_hello_cache(payload, now) {
            return;
        }
        let id = self.config.id.as_bytes();
        if memchr::memmem::find(payload, id).is_some() {
            // Every hello is echoed back to its sender, which ignores it.
            if payload.split(|&byte| byte == b',').nth(2) == Some(id) {
                self.cache_hello(payload, None);
            }
            return;
        }
        self.read_hello(payload, now);
    }
}

/// Returns whether the reply is an error.
fn reply_is_error(reply: &Value) -> bool {
    matches!(reply, Value::SimpleError(_) | Value::BulkError(_))
}
