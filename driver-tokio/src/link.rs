//! One non-blocking connection, over TCP, TLS or a Unix socket.

use std::future::Future;
use std::io;
use std::pin::{Pin, pin};
use std::task::{Context, Poll, ready};

use quorate::client::ConnectOptions;
use quorate::cluster::Address;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite};

use crate::large_values::LargeReply;
use crate::outgoing::Outgoing;
#[cfg(feature = "tls")]
use crate::tls;

#[cfg(feature = "tls")]
pub(crate) type Tls = tls::Settings;
#[cfg(not(feature = "tls"))]
#[derive(Clone, Default)]
pub(crate) struct Tls {}

trait Socket: AsyncRead + AsyncWrite + Send + Unpin {}

impl<S: AsyncRead + AsyncWrite + Send + Unpin> Socket for S {}

type Stream = Box<dyn Socket>;

type Opening = Pin<Box<dyn Future<Output = io::Result<Stream>> + Send>>;

enum State {
    Opening(Opening),
    Up(Stream),
}

pub(crate) struct Link {
    pub(crate) id: u64,
    state: State,
    pub(crate) outgoing: Outgoing,
    pub(crate) large_reply: Option<LargeReply>,
}

/// Where and how to connect.
pub(crate) struct Target {
    pub(crate) address: Address,
    pub(crate) options: ConnectOptions,
    pub(crate) tls: Option<Tls>,
    pub(crate) timeout_ms: u64,
}

async fn open(target: Target) -> io::Result<Stream> {
    let Address { host, port } = target.address;
    if target.options.is_unix {
        return match target.tls {
            #[cfg(unix)]
            None => Ok(Box::new(tokio::net::UnixStream::connect(host).await?)),
            _ => Err(io::Error::new(
                io::ErrorKind::Unsupported,
                "Unix sockets need a Unix system, and have no TLS",
            )),
        };
    }
    let stream = crate::connect::connect(&host, port, target.timeout_ms, target.options.keepalive_ms).await?;
    match target.tls {
        None => Ok(Box::new(stream)),
        #[cfg(feature = "tls")]
        Some(tls) => Ok(tls::encrypt(stream, target.options.tls_name, tls).await?),
        #[cfg(not(feature = "tls"))]
        Some(Tls {}) => {
            let reason = "TLS requires the `tls` feature of quorate-tokio";
            Err(io::Error::new(io::ErrorKind::Unsupported, reason))
        }
    }
}

impl Link {
    pub(crate) fn new(id: u64, target: Target) -> Self {
        Self {
            id,
            state: State::Opening(Box::pin(open(target))),
            outgoing: Outgoing::default(),
            large_reply: None,
        }
    }

    /// Polls the connection attempt. Returns `Ready` only once, when the attempt completes.
    pub(crate) fn poll_open(&mut self, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        let State::Opening(opening) = &mut self.state else {
            return Poll::Pending;
        };
        self.state = State::Up(ready!(opening.as_mut().poll(context))?);
        Poll::Ready(Ok(()))
    }

    /// Writes as many outgoing bytes as the socket accepts.
    pub(crate) fn poll_flush(&mut self, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        let State::Up(stream) = &mut self.state else {
            return Poll::Pending;
        };
        if self.outgoing.is_unused() {
            return Poll::Ready(Ok(()));
        }
        let mut stream = Pin::new(stream);
        loop {
            let written = match self.outgoing.slices() {
                [bytes, argument, _] if bytes.is_empty() && argument.is_empty() => break,
                [bytes, argument, _] if argument.is_empty() => stream.as_mut().poll_write(context, &bytes),
                slices => stream.as_mut().poll_write_vectored(context, &slices),
            };
            self.outgoing.advance(ready!(written)?);
        }
        ready!(stream.poll_flush(context))?;
        self.outgoing.clear();
        Poll::Ready(Ok(()))
    }

    /// Reads once, and appends up to `limit` bytes to `buffer`. End of stream is an error.
    pub(crate) fn poll_read(
        &mut self,
        context: &mut Context<'_>,
        buffer: &mut Vec<u8>,
        limit: usize,
    ) -> Poll<io::Result<()>> {
        let State::Up(stream) = &mut self.state else {
            return Poll::Pending;
        };
        let mut limited = stream.take(limit as u64);
        match ready!(pin!(limited.read_buf(buffer)).poll(context))? {
            0 => Poll::Ready(Err(io::Error::new(io::ErrorKind::UnexpectedEof, "connection closed"))),
            _ => Poll::Ready(Ok(())),
        }
    }
}
