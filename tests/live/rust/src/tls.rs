//! The TLS settings of the etcd tests' programs.

use std::sync::Arc;

use quorate_tokio::rustls::pki_types::pem::PemObject;
use quorate_tokio::rustls::pki_types::{CertificateDer, PrivateKeyDer};
use quorate_tokio::rustls::{ClientConfig, RootCertStore};

/// Loads `ca.crt`, `client.crt` and `client.key` from a folder.
///
/// # Errors
/// If a file is missing or invalid.
pub fn load(folder: &str) -> Result<ClientConfig, Box<dyn std::error::Error>> {
    let certificate = |name| CertificateDer::from_pem_file(format!("{folder}/{name}.crt"));
    let mut roots = RootCertStore::empty();
    roots.add(certificate("ca")?)?;
    let key = PrivateKeyDer::from_pem_file(format!("{folder}/client.key"))?;
    #[allow(deprecated, reason = "ring is the provider that quorate-tokio enables")]
    let provider = Arc::new(quorate_tokio::rustls::crypto::ring::default_provider());
    let config = ClientConfig::builder_with_provider(provider).with_safe_default_protocol_versions()?;
    let config = config.with_root_certificates(roots);
    Ok(config.with_client_auth_cert(vec![certificate("client")?], key)?)
}
