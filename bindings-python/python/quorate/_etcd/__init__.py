"""The asyncio client of etcd. `quorate.aio` exports it."""
