"""The private parts of `quorate.aio` and `quorate.blocking`.

| module | used by | job |
|---|---|---|
| `settings` | both | the arguments of ``connect``, and the state that outlives a machine |
| `base` | both | matches the machine's outputs with requests, sessions and subscriptions |
| `messages` | both | the queue of a subscription or a monitor |
| `observable` | both | the clients' methods for listeners and statistics |
| `events` | both | the logger and the listeners, and their lowest level |
| `statistics` | both | sums the statistics of several machines |
| `provider` | both | calls a credential provider, and checks its answers |
| `endpoint` | both | the target of a connection; applies the user's address map |
| `sockets` | both | socket options, address order, the default TLS context, fork |
| `event_loop` | `aio` | connections and timers on an asyncio event loop |
| `dispatcher` | `blocking` | decides which thread runs the machine; recovers from signal handlers |
| `threads` | `blocking` | connections and timers |
| `event_thread` | `blocking` | calls listeners and log handlers |
| `connection` | `blocking` | one non-blocking socket: lookup, connect, TLS handshake, reads and writes |
| `poller` | `blocking` | waits for sockets; wakes that wait from another thread |
| `operation` | `quorate.cluster.operation` | runs a cluster operation |
"""
