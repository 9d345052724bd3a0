//! Encryption by rustls, with the certificates that the system trusts.

use std::io;
use std::sync::Arc;

use tokio::net::TcpStream;
use tokio::sync::OnceCell;
use tokio_rustls::client::TlsStream;
use tokio_rustls::rustls::crypto::CryptoProvider;
use tokio_rustls::rustls::pki_types::ServerName;
use tokio_rustls::rustls::{ClientConfig, RootCertStore};
use tokio_rustls::{TlsConnector, rustls};

/// A client's TLS settings: those that it was given, or else the default ones from its first connection on.
#[derive(Clone, Debug, Default)]
pub(crate) struct Settings(Arc<OnceCell<Arc<ClientConfig>>>);

impl From<Arc<ClientConfig>> for Settings {
    fn from(config: Arc<ClientConfig>) -> Self {
        Self(Arc::new(OnceCell::from(config)))
    }
}

/// Loads the system's certificates, which blocks.
fn default_config() -> io::Result<Arc<ClientConfig>> {
    let mut roots = RootCertStore::empty();
    roots.add_parsable_certificates(rustls_native_certs::load_native_certs().certs);
    // What the program chose for itself comes first.
    let chosen = CryptoProvider::get_default().cloned();
    #[allow(deprecated, reason = "others take a C compiler minutes")]
    let provider = chosen.unwrap_or_else(|| Arc::new(rustls::crypto::ring::default_provider()));
    let config = ClientConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()
        .map_err(io::Error::other)?;
    Ok(Arc::new(config.with_root_certificates(roots).with_no_client_auth()))
}

/// Encrypts a connection to the server of that name.
pub(crate) async fn encrypt(
    stream: TcpStream,
    host: String,
    settings: Settings,
) -> io::Result<Box<TlsStream<TcpStream>>> {
    let load = || async { tokio::task::spawn_blocking(default_config).await? };
    let config = Arc::clone(settings.0.get_or_try_init(load).await?);
    let name = ServerName::try_from(host).map_err(io::Error::other)?;
    TlsConnector::from(config).connect(name, stream).await.map(Box::new)
}
