//! The HTTP server of the control port and of the Lab.

use std::convert::Infallible;
use std::net::SocketAddr;
use std::time::Duration;

use http_body_util::Full;
use hyper::body::{Bytes, Incoming};
use hyper::header::{CACHE_CONTROL, CONTENT_TYPE, HOST, HeaderValue, ORIGIN, X_CONTENT_TYPE_OPTIONS};
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper::{HeaderMap, StatusCode};
use hyper_util::rt::TokioIo;
use quorate::revision::gateway::{Admission, Refusal};
use serde::Serialize;
use tokio::net::TcpListener;

use crate::error::Error;

/// The most bytes of a request's head.
const MAX_HEAD: usize = 16 << 10;

pub(crate) type Request = hyper::Request<Incoming>;
pub(crate) type Response = hyper::Response<Full<Bytes>>;

/// Which web pages may send requests.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Pages {
    /// None, because the port serves no page. The address bar works.
    None,
    /// The port's own, and any page's link to it.
    Own,
}

/// Listens on an address, and returns the listener with its port.
pub(crate) async fn bind(address: SocketAddr) -> Result<(TcpListener, u16), Error> {
    let listening = async {
        let listener = TcpListener::bind(address).await?;
        listener.local_addr().map(|bound| (listener, bound.port()))
    };
    listening
        .await
        .map_err(Error::io(format!("cannot listen on {address}")))
}

/// Answers requests in the background. `name` is a host name that clients may use, besides `localhost` and addresses.
pub(crate) fn serve<F: Future<Output = Response> + Send + 'static>(
    listener: TcpListener,
    name: String,
    pages: Pages,
    handle: impl Fn(Request) -> F + Clone + Send + 'static,
) {
    let mut admission = Admission::default();
    admission.allow(&name);
    let guarded = move |request: Request| {
        let response = match refusal(request.headers(), &admission, pages) {
            Some(reason) => Err(error(StatusCode::FORBIDDEN, &reason)),
            None => Ok(handle(request)),
        };
        async move {
            Ok::<_, Infallible>(match response {
                Ok(response) => response.await,
                Err(refusal) => refusal,
            })
        }
    };
    tokio::spawn(async move {
        loop {
            let Ok((stream, _)) = listener.accept().await else {
                // The process may be out of file descriptors.
                tokio::time::sleep(Duration::from_millis(100)).await;
                continue;
            };
            _ = stream.set_nodelay(true);
            let service = service_fn(guarded.clone());
            tokio::spawn(
                http1::Builder::new()
                    .max_buf_size(MAX_HEAD)
                    .serve_connection(TokioIo::new(stream), service),
            );
        }
    });
}

/// Returns why a request may come from a web page of another origin.
fn refusal(headers: &HeaderMap, admission: &Admission, pages: Pages) -> Option<String> {
    let text = |name: &str| headers.get(name).map(|value| value.to_str().unwrap_or("?"));
    let host = text(HOST.as_str());
    let is_own = |origin: &&str| pages == Pages::Own && origin.strip_prefix("http://") == host;
    let is_link = pages == Pages::Own && text("sec-fetch-mode") == Some("navigate");
    let origin = text(ORIGIN.as_str()).filter(|origin| !is_own(origin));
    let fetch_site = if is_link { None } else { text("sec-fetch-site") };
    Some(match admission.check(host, origin, fetch_site).err()? {
        Refusal::Host(host) => format!("the host {host:?} is not allowed; use an IP address, or the announced host"),
        Refusal::Page(_) => "web pages of other origins may not use this port".into(),
    })
}

pub(crate) fn respond(status: StatusCode, content_type: &'static str, body: impl Into<Bytes>) -> Response {
    let mut response = Response::new(Full::new(body.into()));
    *response.status_mut() = status;
    for (name, value) in [
        (CONTENT_TYPE, content_type),
        (CACHE_CONTROL, "no-store"),
        (X_CONTENT_TYPE_OPTIONS, "nosniff"),
    ] {
        response.headers_mut().insert(name, HeaderValue::from_static(value));
    }
    response
}

pub(crate) fn json(status: StatusCode, value: &impl Serialize) -> Response {
    // These values have no maps with other keys than text, so this cannot fail.
    respond(
        status,
        "application/json",
        serde_json::to_string(value).unwrap_or_default() + "\n",
    )
}

pub(crate) fn text(body: String) -> Response {
    respond(StatusCode::OK, "text/plain; charset=utf-8", body)
}

pub(crate) fn error(status: StatusCode, message: &str) -> Response {
    json(status, &serde_json::json!({ "error": message }))
}
