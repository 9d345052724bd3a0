"""Offers HTTP/2 in a TLS handshake without changing the caller's `ssl.SSLContext`.

`ssl` takes ALPN only from a context, whose list it can neither read nor copy. But a session copies only a few settings
when it is created, and can then change to another context for its certificates, authorities and ciphers.
"""

from __future__ import annotations

import ssl

from .._drivers.tls import Tls

_COPIED_SETTINGS = (
    "check_hostname",
    "verify_mode",
    "verify_flags",
    "hostname_checks_common_name",
    "options",
    "minimum_version",
    "maximum_version",
    "post_handshake_auth",
)


def start_tls(context: ssl.SSLContext, name: str, is_http2: bool) -> Tls:
    """Returns a session with the settings of `context`, whose peer's certificate must have `name`."""
    protocols = ["h2"] if is_http2 else []
    # A subclass such as truststore's verifies certificates only in the sessions that it has created itself.
    if context.wrap_bio.__module__ != "ssl":
        context.set_alpn_protocols(protocols)
        return Tls(context, name)
    template = ssl.SSLContext(context.protocol)
    for setting in _COPIED_SETTINGS:
        if getattr(template, setting) != (value := getattr(context, setting)):
            setattr(template, setting, value)
    template.set_alpn_protocols(protocols)
    tls = Tls(template, name)
    tls.change_context(context)
    return tls
