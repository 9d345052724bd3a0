"""A machine's port, which refuses connections while the machine is down."""

import contextlib
import socket

HOST = "127.0.0.1"


class Port:
    def __init__(self, number: int) -> None:
        """Listens on a port, or on a free one if `number` is 0."""
        with contextlib.ExitStack() as owned:
            listener = owned.enter_context(listen(number))
            self.number: int = listener.getsockname()[1]
            # An open connection keeps the system from giving the port to someone else while nothing listens on it.
            if number == 0:
                owned.enter_context(socket.create_connection((HOST, self.number)))
                owned.enter_context(listener.accept()[0])
            self._owned = owned.pop_all()
        listener.setblocking(False)
        self.listener: socket.socket | None = listener

    def reopen(self) -> socket.socket:
        self.listener = listen(self.number)
        self.listener.setblocking(False)
        return self.listener

    def refuse(self) -> None:
        if self.listener:
            close(self.listener)
        self.listener = None

    def close(self) -> None:
        self.refuse()
        self._owned.close()


def listen(port: int) -> socket.socket:
    # The default backlog of 128 would make a burst of connections wait for a retransmission.
    return socket.create_server((HOST, port), backlog=socket.SOMAXCONN)


def close(end: socket.socket) -> None:
    """Closes a socket, also for forked processes that have inherited it."""
    with end, contextlib.suppress(OSError):
        end.shutdown(socket.SHUT_RDWR)
