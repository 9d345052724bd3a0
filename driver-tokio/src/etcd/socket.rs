//! Opens, reads and writes the socket of one connection.

use std::future::poll_fn;
use std::io;
use std::pin::pin;
use std::task::Poll;

use quorate::revision::cluster::Endpoint;
use quorate::revision::defaults::TCP_KEEPALIVE_MS;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::net::lookup_host;
use tokio::sync::mpsc::UnboundedReceiver;

use crate::connect::connect_to;
use crate::link::Tls;
use crate::rustls;

/// The time in milliseconds within which all addresses of a host name are tried.
const ADDRESSES_MS: u64 = 1_000;
const READ_SIZE: usize = 64 << 10;
/// `ENFILE` and `EMFILE`, or Windows' `WSAEMFILE`. The standard library has no kind for them.
const OUT_OF_FILES: &[i32] = if cfg!(windows) { &[10_024] } else { &[23, 24] };

pub(super) trait Socket: AsyncRead + AsyncWrite + Send + Unpin {}

impl<T: AsyncRead + AsyncWrite + Send + Unpin> Socket for T {}

pub(super) async fn open(
    endpoint: Endpoint,
    first_address: u32,
    is_http2: bool,
    tls: Tls,
) -> io::Result<Box<dyn Socket>> {
    let mut addresses = Vec::from_iter(lookup_host((&*endpoint.host, endpoint.port)).await?);
    let first = first_address as usize % addresses.len().max(1);
    addresses.rotate_left(first);
    let stream = connect_to(&addresses, ADDRESSES_MS, TCP_KEEPALIVE_MS).await?;
    let Some(tls_name) = endpoint.tls_name else {
        return Ok(Box::new(stream));
    };
    let tls = if is_http2 { tls.for_http2().await? } else { tls };
    Ok(crate::tls::encrypt(stream, tls_name, tls).await?)
}

/// Reads and writes until the connection ends, and returns the cause.
pub(super) async fn serve(
    socket: Box<dyn Socket>,
    mut unsent: UnboundedReceiver<Vec<u8>>,
    received: impl Fn(&[u8]),
) -> io::Error {
    let (mut reader, mut writer) = tokio::io::split(socket);
    let mut reading = pin!(async move {
        let mut buffer = Vec::with_capacity(READ_SIZE);
        loop {
            buffer.clear();
            match reader.read_buf(&mut buffer).await {
                Ok(0) => return io::Error::other("the member closed the connection"),
                Ok(_) => received(&buffer),
                Err(error) => return error,
            }
        }
    });
    let mut writing = pin!(async {
        while let Some(mut bytes) = unsent.recv().await {
            while let Ok(more) = unsent.try_recv() {
                bytes.extend(more);
            }
            if writer.write_all(&bytes).await.is_err() || writer.flush().await.is_err() {
                break;
            }
        }
        // The reader fails too, after the server's last bytes, which explain the failure better.
        std::future::pending::<()>().await;
    });
    poll_fn(|context| {
        let _: Poll<()> = writing.as_mut().poll(context);
        reading.as_mut().poll(context)
    })
    .await
}

/// Returns the name by which the core classifies an error. After the handshake, only an alert tells more than its stage.
pub(super) fn error_name(error: &io::Error, was_connected: bool) -> String {
    match error.get_ref().and_then(|cause| cause.downcast_ref()) {
        Some(tls) if !was_connected || matches!(tls, &rustls::Error::AlertReceived(_)) => format!("{tls:?}"),
        _ if error.raw_os_error().is_some_and(|code| OUT_OF_FILES.contains(&code)) => "EMFILE".into(),
        _ => String::new(),
    }
}
