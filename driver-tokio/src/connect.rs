//! Opens TCP connections: to whichever address of a name answers first, with keepalive.

use std::io;
use std::net::SocketAddr;
use std::time::Duration;

use quorate::client::Attempts;
use socket2::{SockRef, TcpKeepalive};
use tokio::net::{TcpStream, lookup_host};
use tokio::task::JoinSet;
use tokio::time::timeout;

/// The longest idle time before keepalive probes that Linux accepts.
const MAX_KEEPALIVE_SECONDS: u64 = 32_767;

/// Connects to a host. Keepalive probes start after `keepalive_ms` of idleness, or never if that is 0.
pub(crate) async fn connect(host: &str, port: u16, timeout_ms: u64, keepalive_ms: u64) -> io::Result<TcpStream> {
    let addresses: Vec<SocketAddr> = lookup_host((host, port)).await?.collect();
    connect_to(&addresses, timeout_ms, keepalive_ms).await
}

pub(crate) async fn connect_to(addresses: &[SocketAddr], timeout_ms: u64, keepalive_ms: u64) -> io::Result<TcpStream> {
    let stream = connect_to_any(addresses, timeout_ms).await?;
    stream.set_nodelay(true)?;
    if keepalive_ms > 0 {
        let idle = keepalive_ms.div_ceil(1_000).min(MAX_KEEPALIVE_SECONDS);
        let keepalive = TcpKeepalive::new().with_time(Duration::from_secs(idle));
        // A silent peer is given up after twice the idle time.
        #[cfg(any(target_os = "linux", target_os = "macos", target_os = "freebsd", windows))]
        let keepalive = keepalive
            .with_interval(Duration::from_secs(idle.div_ceil(3)))
            .with_retries(3);
        SockRef::from(&stream).set_tcp_keepalive(&keepalive)?;
    }
    Ok(stream)
}

async fn connect_to_any(addresses: &[SocketAddr], timeout_ms: u64) -> io::Result<TcpStream> {
    let is_ipv6: Vec<bool> = addresses.iter().map(SocketAddr::is_ipv6).collect();
    let Attempts { order, delay_ms, .. } = Attempts::new(&is_ipv6, timeout_ms);
    let mut addresses = order.into_iter().map(|index| addresses[index]);
    let mut attempts = JoinSet::new();
    let mut error = io::Error::new(io::ErrorKind::NotFound, "the host name has no address");
    loop {
        if let Some(address) = addresses.next() {
            attempts.spawn(TcpStream::connect(address));
        }
        match timeout(Duration::from_millis(delay_ms), attempts.join_next()).await {
            Ok(Some(attempt)) => match attempt? {
                Ok(stream) => return Ok(stream),
                Err(failure) => error = failure,
            },
            Ok(None) => return Err(error),
            Err(_elapsed) => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use tokio::net::{TcpListener, TcpSocket};

    use super::*;

    #[tokio::test]
    #[cfg(target_os = "linux")]
    async fn a_silent_address_does_not_hide_the_next() -> io::Result<()> {
        let socket = TcpSocket::new_v4()?;
        socket.bind(([127, 0, 0, 1], 0).into())?;
        // With its queue full, Linux drops further attempts without an answer.
        let silent = socket.listen(0)?;
        let _filler = TcpStream::connect(silent.local_addr()?).await?;
        let open = TcpListener::bind("127.0.0.1:0").await?;
        let addresses = [silent.local_addr()?, open.local_addr()?];
        let stream = timeout(Duration::from_secs(30), connect_to_any(&addresses, 200)).await??;
        assert_eq!(stream.peer_addr()?, open.local_addr()?);
        Ok(())
    }

    #[tokio::test]
    async fn a_connection_has_keepalive_unless_that_is_off() -> io::Result<()> {
        let listener = TcpListener::bind("127.0.0.1:0").await?;
        for keepalive_ms in [0, 1, 15_000, u64::MAX] {
            let stream = connect("127.0.0.1", listener.local_addr()?.port(), 200, keepalive_ms).await?;
            assert_eq!(SockRef::from(&stream).keepalive()?, keepalive_ms > 0);
            #[cfg(target_os = "linux")]
            assert_eq!(SockRef::from(&stream).tcp_keepalive_retries()? == 3, keepalive_ms > 0);
        }
        Ok(())
    }
}
