"""Generated from core/src/client by `cargo xtask gen`. Do not edit."""

# fmt: off
# ruff: noqa: E501, RUF100

LOCK_RETRY_MS = 100
LOCK_RELEASE = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0"
LOCK_EXTEND = "if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end local left = ARGV[3] == 'add' and math.max(redis.call('PTTL', KEYS[1]), 0) or 0 return redis.call('PEXPIRE', KEYS[1], string.format('%.0f', ARGV[2] + left))"
LOCK_STATE = "local owner = redis.call('GET', KEYS[1]) return owner == ARGV[1] and 1 or owner and -1 or 0"
MAX_UNREAD_BYTES = 128 << 20
MESSAGE_OVERHEAD = 128
SYSTEM_NAME = "db.system.name"
SYSTEM = "redis"
NAMESPACE = "db.namespace"
OPERATION_NAME = "db.operation.name"
BATCH_SIZE = "db.operation.batch.size"
SCRIPT_NAME = "db.stored_procedure.name"
STATUS_CODE = "db.response.status_code"
ERROR_TYPE = "error.type"
OTHER = "_OTHER"
SERVER_ADDRESS = "server.address"
SERVER_PORT = "server.port"
PEER_ADDRESS = "network.peer.address"
PEER_PORT = "network.peer.port"
DURATION = "db.client.operation.duration"
DURATION_DESCRIPTION = "Duration of database client operations."
STATS_PREFIX = "quorate.client."
SCHEMA_URL = "https://opentelemetry.io/schemas/1.33.0"
BUCKETS = [0.001, 0.005, 0.01, 0.05, 0.1, 0.5, 1.0, 5.0, 10.0]
