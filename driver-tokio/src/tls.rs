//! TLS through rustls, by default with the system's root certificates.

use std::io;
use std::sync::Arc;

use tokio::net::TcpStream;
use tokio::sync::OnceCell;
use tokio_rustls::client::TlsStream;
use tokio_rustls::rustls::crypto::CryptoProvider;
use tokio_rustls::rustls::pki_types::ServerName;
use tokio_rustls::rustls::{ClientConfig, RootCertStore};
use tokio_rustls::{TlsConnector, rustls};

/// A client's TLS settings: the given ones, or else the defaults, which are loaded on the first connection.
#[derive(Clone, Debug, Default)]
pub(crate) struct Settings(Arc<OnceCell<Arc<ClientConfig>>>);

impl From<Arc<ClientConfig>> for Settings {
    fn from(config: Arc<ClientConfig>) -> Self {
        Self(Arc::new(OnceCell::from(config)))
    }
}

impl Settings {
    /// Returns these settings with HTTP/2 as their only application protocol.
    #[cfg(feature = "etcd")]
    pub(crate) async fn for_http2(&self) -> io::Result<Self> {
        let mut config = Arc::unwrap_or_clone(self.load().await?);
        config.alpn_protocols = vec![b"h2".into()];
        Ok(Arc::new(config).into())
    }

    async fn load(&self) -> io::Result<Arc<ClientConfig>> {
        let load = || async { tokio::task::spawn_blocking(default_config).await? };
        self.0.get_or_try_init(load).await.cloned()
    }
}

/// Loads the system's certificates, which blocks.
fn default_config() -> io::Result<Arc<ClientConfig>> {
    let mut roots = RootCertStore::empty();
    roots.add_parsable_certificates(rustls_native_certs::load_native_certs().certs);
    // Prefer the provider that the application has installed.
    let chosen = CryptoProvider::get_default().cloned();
    #[allow(deprecated, reason = "the other providers take minutes to compile")]
    let provider = chosen.unwrap_or_else(|| Arc::new(rustls::crypto::ring::default_provider()));
    let config = ClientConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()
        .map_err(io::Error::other)?;
    Ok(Arc::new(config.with_root_certificates(roots).with_no_client_auth()))
}

/// Performs the TLS handshake, verifying the server's certificate against `host`.
pub(crate) async fn encrypt(
    stream: TcpStream,
    host: String,
    settings: Settings,
) -> io::Result<Box<TlsStream<TcpStream>>> {
    let config = settings.load().await?;
    let name = ServerName::try_from(host).map_err(io::Error::other)?;
    TlsConnector::from(config).connect(name, stream).await.map(Box::new)
}
