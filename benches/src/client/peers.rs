//! Connects our client, redis-rs and a bare socket to each kind of server.

use std::sync::Arc;

use quorate::resp::Decoder;
use quorate_tokio::rustls::crypto::CryptoProvider;
use quorate_tokio::rustls::pki_types::pem::PemObject;
use quorate_tokio::rustls::pki_types::{CertificateDer, ServerName};
use quorate_tokio::rustls::{ClientConfig, RootCertStore};
use quorate_tokio::{Builder, Redis};
use redis::aio::{ConnectionLike, MultiplexedConnection};
use redis::cluster::ClusterClient;
use redis::cluster_async::ClusterConnection;
use redis::{AsyncConnectionConfig, TlsCertificates};
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;

pub(super) type Command = &'static [&'static [u8]];

/// A client that runs a command, and drops its decoded reply.
pub(super) trait Caller: Clone + Send + 'static {
    fn call(&mut self, command: Command) -> impl Future<Output = ()> + Send;
}

impl Caller for Redis {
    async fn call(&mut self, command: Command) {
        Redis::call(self, command).await.expect("a reply");
    }
}

#[derive(Clone)]
pub(super) struct RedisRs<C>(pub(super) C);

impl<C: ConnectionLike + Clone + Send + 'static> Caller for RedisRs<C> {
    async fn call(&mut self, command: Command) {
        let mut cmd = redis::Cmd::with_capacity(command.len(), command.iter().map(|word| word.len()).sum());
        command.iter().for_each(|word| _ = cmd.arg(*word));
        cmd.query_async::<redis::Value>(&mut self.0).await.expect("a reply");
    }
}

fn variable(name: &str) -> String {
    std::env::var(name).unwrap_or_else(|_| panic!("{name} is not set: run this under benches/servers.py"))
}

async fn socket(port: &str) -> TcpStream {
    let socket = TcpStream::connect(format!("127.0.0.1:{port}")).await.expect("a server");
    socket.set_nodelay(true).expect("a socket");
    socket
}

/// Connects redis-rs without its timer for each reply, which costs it time.
async fn multiplexed(client: redis::Client) -> RedisRs<MultiplexedConnection> {
    let config = AsyncConnectionConfig::new().set_response_timeout(None);
    let connection = client.get_multiplexed_async_connection_with_config(&config);
    RedisRs(connection.await.expect("a server"))
}

pub(super) async fn standalone() -> (Redis, RedisRs<MultiplexedConnection>, TcpStream) {
    let port = variable("QUORATE_REDIS_PORT");
    let url = format!("redis://127.0.0.1:{port}");
    let theirs = multiplexed(redis::Client::open(url.as_str()).expect("a URL")).await;
    let ours = quorate_tokio::Redis::connect(&url).expect("a URL");
    (ours, theirs, socket(&port).await)
}

pub(super) async fn with_tls() -> (Redis, RedisRs<MultiplexedConnection>, TlsStream<TcpStream>) {
    let port = variable("QUORATE_TLS_PORT");
    let url = format!("rediss://127.0.0.1:{port}");
    let authority = std::fs::read(variable("QUORATE_TLS_CA")).expect("a certificate");
    let mut roots = RootCertStore::empty();
    roots.add_parsable_certificates(CertificateDer::from_pem_slice(&authority));
    let certificates = TlsCertificates {
        client_tls: None,
        root_cert: Some(authority),
    };
    let theirs = multiplexed(redis::Client::build_with_tls(url.as_str(), certificates).expect("a URL")).await;
    // All three use the cryptography that redis-rs has just installed as the default.
    let provider = Arc::clone(CryptoProvider::get_default().expect("a provider"));
    let builder = ClientConfig::builder_with_provider(provider).with_safe_default_protocol_versions();
    let config = Arc::new(
        builder
            .expect("TLS versions")
            .with_root_certificates(roots)
            .with_no_client_auth(),
    );
    let ours = Builder::from_url(&url).and_then(|builder| builder.tls(Arc::clone(&config)).build());
    let name = ServerName::try_from("localhost").expect("a name");
    let bare = TlsConnector::from(config).connect(name, socket(&port).await);
    (ours.expect("a URL"), theirs, bare.await.expect("a handshake"))
}

pub(super) async fn cluster() -> (Redis, RedisRs<ClusterConnection>) {
    let address = format!("127.0.0.1:{}", variable("QUORATE_CLUSTER_PORT"));
    let theirs = ClusterClient::new([format!("redis://{address}")]).expect("a URL");
    let ours = quorate_tokio::Redis::connect(&format!("redis-cluster://{address}")).expect("a URL");
    (ours, RedisRs(theirs.get_async_connection().await.expect("a cluster")))
}

/// Sends a request once, and returns the size of its reply in bytes.
pub(super) async fn reply_length(socket: &mut (impl AsyncRead + AsyncWrite + Unpin), request: &[u8]) -> usize {
    socket.write_all(request).await.expect("a server");
    socket.flush().await.expect("a server");
    let mut decoder = Decoder::default();
    loop {
        let count = socket.read(decoder.reserve(1 << 16)).await.expect("a server");
        assert_ne!(count, 0, "the server closed the connection");
        decoder.commit(count).expect("reserved bytes");
        if let Some(reply) = decoder.poll().expect("a reply") {
            return reply.raw().len();
        }
    }
}
