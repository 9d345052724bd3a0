//! Addresses a request to a member.

use http::Request;
use http::header::HOST;
use quorate::revision::cluster::Endpoint;
use quorate::revision::gateway::HttpRequest;

use super::connection::Body;

pub(super) fn address(request: HttpRequest, endpoint: &Endpoint) -> http::Result<Request<Body>> {
    let scheme = if endpoint.tls_name.is_some() {
        "https://"
    } else {
        "http://"
    };
    let authority = endpoint.authority();
    let head = match request.is_grpc {
        true => Request::post([scheme, &authority, &endpoint.prefix, &request.path].concat()),
        false => Request::post([&*endpoint.prefix, &request.path].concat()).header(HOST, authority),
    };
    let headers = request.headers.into_iter();
    headers
        .fold(head, |head, (name, value)| head.header(name, value))
        .body(Body {
            bytes: request.body,
            stays_open: request.stays_open,
        })
}
