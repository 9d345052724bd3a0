//! redis-rs' cluster client over in-memory connections, as in its own tests.

use std::sync::OnceLock;
use std::time::Duration;

use redis::cluster::{ClusterClient, ClusterConnection, Connect};
use redis::{ConnectionLike, IntoConnectionInfo, RedisResult, Value, parse_redis_value};

/// The reply to `CLUSTER SLOTS`.
static SLOTS: OnceLock<Vec<u8>> = OnceLock::new();

pub(super) fn cluster_connection(slots: &[u8]) -> ClusterConnection<Memory> {
    SLOTS.get_or_init(|| slots.to_vec());
    let client = ClusterClient::new(["redis://10.0.0.1:6379"]).expect("an address");
    client.get_generic_connection().expect("it has slots")
}

/// A node that has no keys.
pub(super) struct Memory;

impl Connect for Memory {
    fn connect<T: IntoConnectionInfo>(_: T, _: Option<Duration>) -> RedisResult<Self> {
        Ok(Self)
    }

    fn send_packed_command(&mut self, _: &[u8]) -> RedisResult<()> {
        Ok(())
    }

    fn set_write_timeout(&self, _: Option<Duration>) -> RedisResult<()> {
        Ok(())
    }

    fn set_read_timeout(&self, _: Option<Duration>) -> RedisResult<()> {
        Ok(())
    }

    fn recv_response(&mut self) -> RedisResult<Value> {
        Ok(Value::Nil)
    }
}

impl ConnectionLike for Memory {
    fn req_packed_command(&mut self, command: &[u8]) -> RedisResult<Value> {
        let text = command.strip_prefix(b"*").unwrap_or_default();
        let words = text.iter().take_while(|byte| byte.is_ascii_digit());
        let words = words.fold(0, |number, digit| number * 10 + usize::from(digit - b'0'));
        if command.ends_with(b"SLOTS\r\n") {
            return parse_redis_value(SLOTS.get().expect("they are set"));
        }
        match words {
            1 => Ok(Value::SimpleString("PONG".into())),
            words => Ok(Value::Array(vec![Value::Nil; words - 1])),
        }
    }

    fn req_packed_commands(&mut self, _: &[u8], _: usize, count: usize) -> RedisResult<Vec<Value>> {
        Ok(vec![Value::Okay; count])
    }

    fn get_db(&self) -> i64 {
        0
    }

    fn check_connection(&mut self) -> bool {
        true
    }

    fn is_open(&self) -> bool {
        true
    }
}
