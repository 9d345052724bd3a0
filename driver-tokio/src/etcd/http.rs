//! Runs HTTP requests on hyper.

use std::error::Error as StdError;
use std::future::Future;
use std::io;
use std::pin::Pin;
use std::task::{Context, Poll};
use std::time::Duration;

use http_body_util::Full;
use hyper::body::{Bytes, Incoming};
use hyper::{Request, Response, Uri};
use hyper_util::client::legacy::connect::{Connected, Connection};
use hyper_util::client::legacy::{Builder, Client};
use hyper_util::rt::{TokioExecutor, TokioIo, TokioTimer};
use quorate::revision::cluster::Error;
use quorate::revision::gateway::{HttpFailure, HttpRequest};
use tokio::io::{AsyncRead, AsyncWrite};

use crate::connect::connect;
use crate::link::Tls;

/// The time after which an unused connection is closed. Firewalls forget idle connections without telling either end.
const IDLE_TIMEOUT: Duration = Duration::from_secs(25);
/// The time in milliseconds within which all addresses of a host name are tried.
const ADDRESSES_MS: u64 = 1_000;
/// The idle time after which TCP keepalive probes start.
const KEEPALIVE_MS: u64 = 15_000;
const DEFAULT_PORT: u16 = 2379;

/// The stage and the cause of a failed exchange.
pub(super) type Failure = (HttpFailure, String);

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Protocol {
    Json,
    #[cfg(feature = "grpc")]
    Grpc,
}

/// The connection pools of one client. Dropping it closes the idle connections.
pub(super) struct Pools {
    /// Each member's URL with its port, and without a final slash.
    urls: Vec<String>,
    /// For each member, its usual pool and its urgent one, each with the number of times that it was replaced.
    pools: Vec<(Client<Connector, Full<Bytes>>, u64)>,
    builder: Builder,
    connector: Connector,
}

/// A pool's index and generation.
pub(super) struct PoolId(usize, u64);

impl Pools {
    pub(super) fn new(endpoints: &[String], tls: Tls, protocol: Protocol) -> Result<Self, Error> {
        let mut builder = Client::builder(TokioExecutor::new());
        builder.pool_idle_timeout(IDLE_TIMEOUT).pool_timer(TokioTimer::new());
        #[cfg(feature = "grpc")]
        builder.http2_only(protocol == Protocol::Grpc);
        let urls = endpoints.iter().map(|endpoint| base_url(endpoint));
        let connector = Connector { tls, protocol };
        let new_pool = |_| (builder.build(connector.clone()), 0);
        Ok(Self {
            urls: urls.collect::<Result<_, _>>()?,
            pools: (0..2 * endpoints.len()).map(new_pool).collect(),
            builder,
            connector,
        })
    }

    pub(super) fn pool_for(&self, request: &HttpRequest) -> PoolId {
        let index = 2 * request.member as usize + usize::from(request.is_urgent);
        PoolId(index, self.pools[index].1)
    }

    /// Call this when a request is aborted before its response. The network may have dropped its connection without
    /// telling either end. HTTP/1 closes that connection, but HTTP/2 would use it again.
    pub(super) fn distrust(&mut self, PoolId(index, generation): PoolId) {
        if self.connector.protocol != Protocol::Json && self.pools[index].1 == generation {
            self.pools[index] = (self.builder.build(self.connector.clone()), generation + 1);
        }
    }

    /// Sends a request, and returns its response once the head has arrived. hyper repeats a request only if it had not
    /// begun to write it.
    pub(super) fn send(
        &self,
        request: HttpRequest,
    ) -> impl Future<Output = Result<Response<Incoming>, Failure>> + use<> {
        let (client, _) = &self.pools[self.pool_for(&request).0];
        let url = format!("{}{}", self.urls[request.member as usize], request.path);
        let headers = request.headers.into_iter();
        let head = headers.fold(Request::post(url), |head, (name, value)| head.header(name, value));
        let sending = head
            .body(Full::from(request.body))
            .map(|request| client.request(request));
        async move {
            let sending = sending.map_err(|error| classify(&error, HttpFailure::NotSent))?;
            sending.await.map_err(|error| match error.is_connect() {
                true => classify(&error, HttpFailure::NotSent),
                false => classify(&error, HttpFailure::Lost),
            })
        }
    }
}

fn base_url(endpoint: &str) -> Result<String, Error> {
    const NOT_A_URL: Error = Error::InvalidArgument("an endpoint must be one URL that begins with http:// or https://");
    let uri: Uri = endpoint.parse().map_err(|_| NOT_A_URL)?;
    let (Some(scheme @ ("http" | "https")), Some(authority)) = (uri.scheme_str(), uri.authority()) else {
        return Err(NOT_A_URL);
    };
    let has_invalid_port = authority.port_u16().is_none() && authority.as_str() != authority.host();
    if authority.as_str().contains('@') {
        Err(Error::InvalidArgument(
            "an endpoint must not contain a login; set the user and the password instead",
        ))
    } else if endpoint.contains(',') || has_invalid_port {
        Err(NOT_A_URL)
    } else {
        let (host, port) = (authority.host(), authority.port_u16().unwrap_or(DEFAULT_PORT));
        Ok(format!("{scheme}://{host}:{port}{}", uri.path().trim_end_matches('/')))
    }
}

/// Describes an error by its root cause. Its stage is `stage`, unless the cause is a rejected TLS handshake.
pub(super) fn classify(mut error: &(dyn StdError + 'static), stage: HttpFailure) -> Failure {
    // `io::Error::source` skips the error that it wraps.
    while let Some(cause) = match error.downcast_ref::<io::Error>() {
        Some(wrapper) => wrapper.get_ref().map(|cause| cause as &(dyn StdError + 'static)),
        None => error.source(),
    } {
        error = cause;
    }
    if error.downcast_ref().is_some_and(|error| is_rejection(error, stage)) {
        return (HttpFailure::Rejected, error.to_string());
    }
    (stage, error.to_string())
}

/// In TLS 1.3, the server's verdict on a client certificate arrives on a read.
fn is_rejection(error: &crate::rustls::Error, stage: HttpFailure) -> bool {
    use crate::rustls::AlertDescription::{
        BadCertificate, CertificateExpired, CertificateRequired, CertificateRevoked, CertificateUnknown, UnknownCA,
    };
    stage == HttpFailure::NotSent
        || matches!(
            error,
            crate::rustls::Error::AlertReceived(
                BadCertificate
                    | CertificateExpired
                    | CertificateRequired
                    | CertificateRevoked
                    | CertificateUnknown
                    | UnknownCA
            )
        )
}

/// Opens connections in the same way as the Redis client.
#[derive(Clone)]
struct Connector {
    tls: Tls,
    protocol: Protocol,
}

trait Socket: AsyncRead + AsyncWrite + Send + Unpin {}

impl<T: AsyncRead + AsyncWrite + Send + Unpin> Socket for T {}

impl Connection for Box<dyn Socket> {
    fn connected(&self) -> Connected {
        Connected::new()
    }
}

impl tower_service::Service<Uri> for Connector {
    type Response = TokioIo<Box<dyn Socket>>;
    type Error = io::Error;
    type Future = Pin<Box<dyn Future<Output = io::Result<Self::Response>> + Send>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, uri: Uri) -> Self::Future {
        Box::pin(self.clone().open(uri))
    }
}

impl Connector {
    async fn open(self, uri: Uri) -> io::Result<TokioIo<Box<dyn Socket>>> {
        let host = uri.host().unwrap_or_default().trim_matches(['[', ']']);
        let stream = connect(host, uri.port_u16().unwrap_or(DEFAULT_PORT), ADDRESSES_MS, KEEPALIVE_MS).await?;
        if uri.scheme_str() == Some("https") {
            let tls = match self.protocol {
                Protocol::Json => self.tls,
                #[cfg(feature = "grpc")]
                Protocol::Grpc => self.tls.for_http2().await?,
            };
            return Ok(TokioIo::new(crate::tls::encrypt(stream, host.into(), tls).await?));
        }
        Ok(TokioIo::new(Box::new(stream)))
    }
}
