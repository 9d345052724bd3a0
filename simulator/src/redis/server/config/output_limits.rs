//! The option `client-output-buffer-limit`. A simulated server has no buffers, so the guests' listeners enforce it.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::options::memory;
use crate::redis::server::Redis;
use crate::redis::server::sessions::clients::ClientType;
use crate::redis::text;

/// The hard bytes, soft bytes and soft seconds of normal clients, replicas and subscribers.
#[derive(Clone, Debug)]
pub(super) struct OutputLimits([[u64; 3]; 3]);

impl OutputLimits {
    pub(super) const DEFAULT: Self = Self([[0; 3], [256 << 20, 64 << 20, 60], [32 << 20, 8 << 20, 60]]);

    /// Changes the classes that `value` names.
    pub(crate) fn set(&mut self, value: &[u8]) -> Result<(), &'static str> {
        let words = if value.is_empty() {
            Vec::new()
        } else {
            Vec::from_iter(value.split(|byte| *byte == b' '))
        };
        let (classes, []) = words.as_chunks::<4>() else {
            return Err("Wrong number of arguments in buffer limit configuration.");
        };
        for [class, hard, soft, seconds] in classes {
            let class = ClientType::parse(class)
                .ok()
                .filter(|class| *class != ClientType::Master);
            let class = class.ok_or("Invalid client class specified in buffer limit configuration.")?;
            let (Ok(hard), Ok(soft), Ok(seconds)) = (memory(hard), memory(soft), text(seconds).parse::<u32>()) else {
                return Err("Error in hard, soft or soft_seconds setting in buffer limit configuration.");
            };
            self.0[index(class)] = [hard, soft, seconds.into()];
        }
        Ok(())
    }

    pub(crate) fn describe(&self) -> String {
        let [normal, replica, pubsub] = self.0.map(|[hard, soft, seconds]| format!("{hard} {soft} {seconds}"));
        format!("normal {normal} slave {replica} pubsub {pubsub}")
    }
}

impl Redis {
    /// Returns the hard bytes, soft bytes and soft seconds of an open connection's class. A size of 0 is no limit.
    pub(crate) fn output_limit(&self, connection: u64) -> Option<[u64; 3]> {
        let process = self.process.as_ref()?;
        let class = process.peers.get(&connection)?.kind(process.guests.get(&connection));
        Some(process.admin.options.output_limits.0[index(class)])
    }
}

fn index(class: ClientType) -> usize {
    match class {
        ClientType::Normal | ClientType::Master => 0,
        ClientType::Replica => 1,
        ClientType::Pubsub => 2,
    }
}
