"""The private parts of `quorate.aio` and `quorate.blocking`.

| module | used by | job |
|---|---|---|
| `base` | both | settings; matches the machine's outputs with requests, sessions and subscriptions |
| `messages` | both | the queue of a subscription or a monitor |
| `sockets` | both | socket options, address order, the default TLS context, fork |
| `event_loop` | `aio` | connections and timers on an asyncio event loop |
| `dispatcher` | `blocking` | decides which thread runs the machine; recovers from signal handlers |
| `threads` | `blocking` | connections and timers |
| `connection` | `blocking` | one non-blocking socket: lookup, connect, TLS handshake, reads and writes |
| `poller` | `blocking` | waits for sockets; wakes that wait from another thread |
"""
