"""TLS without a socket, for `quorate.aio`."""

from __future__ import annotations

import ssl

from .outputs import Parts
from .reading import RECORD_SIZE

# A `MemoryBIO` never shrinks, so it is emptied after this many bytes.
_PIECE_SIZE = 1 << 18


class Tls:
    """A TLS session. Its methods record a failure in `is_ended` and `error`."""

    def __init__(self, context: ssl.SSLContext, host: str) -> None:
        self.incoming, self.outgoing = ssl.MemoryBIO(), ssl.MemoryBIO()
        self.is_established = False
        self.is_ended = False
        self.has_more = False
        self.error: ssl.SSLError | None = None
        self._session = context.wrap_bio(self.incoming, self.outgoing, server_hostname=host)

    def change_context(self, context: ssl.SSLContext) -> None:
        """Takes the certificates, the authorities and the ciphers from another context. Call this before the handshake."""
        self._session.context = context

    def continue_handshake(self) -> None:
        try:
            self._session.do_handshake()
            self.is_established = True
        except ssl.SSLWantReadError:
            pass
        except ssl.SSLError as error:
            self.is_ended, self.error = True, error

    def read_into(self, buffer: memoryview, /) -> int:
        count, last_start = 0, len(buffer) - RECORD_SIZE
        read, incoming = self._session.read, self.incoming
        try:
            while incoming.pending and count <= last_start:
                # With a buffer, `read` returns a count. Its stub does not say so.
                size: int = read(RECORD_SIZE, buffer[count:])  # type: ignore[assignment]
                if not size:
                    self.is_ended = True
                    break
                count += size
        except ssl.SSLWantReadError:
            pass
        except ssl.SSLError as error:
            self.is_ended, self.error = True, error
        self.has_more = count > last_start and incoming.pending > 0
        return count

    def encrypt(self, parts: Parts) -> Parts:
        """Returns the bytes to send."""
        encrypted: Parts = []
        try:
            for part in parts:
                unwritten = memoryview(part)
                while unwritten and not self.is_ended:
                    if self.outgoing.pending >= _PIECE_SIZE:
                        encrypted.append(self.outgoing.read())
                    unwritten = unwritten[self._session.write(unwritten[:_PIECE_SIZE]) :]
        except ssl.SSLError as error:
            self.is_ended, self.error = True, error
        encrypted.append(self.outgoing.read())
        return encrypted
