"""Releases of libraries with a public bug, each paired with a release that has the fix.

The second set was chosen by its reports, as a check on incidents that were designed for the first.
The third set was chosen without running a drill: real servers tell each of its bad versions from the fixed one.
"""

from dataclasses import dataclass, field


@dataclass(frozen=True)
class Pair:
    report: str
    kind: str
    program: str
    bad: str
    fixed: str
    # Pinned packages that both versions need.
    shared: str = ""
    # Some of the incidents that the bad version fails and the fixed version passes.
    found_by: tuple[str, ...] = ()
    # Incidents that the fixed version may fail, each with its cause. All were reproduced on real servers.
    other_bugs: dict[str, str] = field(default_factory=dict)

    @property
    def name(self):
        *_, project, _, number = self.report.split("/")
        return f"{project}-{number}"


GRPC = "grpcio==1.62.3 protobuf==3.20.3 six==1.16.0 tenacity==8.2.3"
RETRIES_OLD_MASTER = "a command's retries do not ask the sentinels again (redis-py 3874)"
NO_HEALTH_CHECK = "the connections of sharded subscribers have no health check"
IGNORES_SUNSUBSCRIBE = "the server's SUNSUBSCRIBE does not refresh the slots, so a subscription does not follow its slot"
SAME_MAP = "until 5.10.1, it subscribes again only if the slot map has changed"
WRONG_EVENT = "a connection emits `sharded-channel-moved`, but the cluster listens for `server-sunsubscribe`"
WRITES_RESET_TIMEOUT = "each write restarts `socketTimeout`, and pings have no deadline"
NO_READ_TIMEOUT = "reads have no deadline, so it keeps a silent connection"
ONE_ADDRESS = "the client takes only one address"
DETECTOR_RACE = "ioredis' `failoverDetector` ends a connection for good if `+switch-master` arrives during a master lookup"

FIRST_SET = [
    Pair(
        "https://github.com/celery/celery/issues/9054",
        "redis",
        "celery_worker.py",
        "kombu==5.3.7",
        "kombu==5.4.0",
        "celery==5.4.0 redis==5.0.4",
        found_by=("restart",),
        other_bugs={"half-open": "an idle worker's BRPOP has no deadline"},
    ),
    Pair(
        "https://github.com/taskforcesh/bullmq/issues/4585",
        "redis",
        "bullmq_worker.mjs",
        "bullmq@6.1.2",
        "bullmq@6.9.0",
        "ioredis@5.11.1",
        found_by=("long-outage",),
    ),
    Pair(
        "https://github.com/redis/redis-py/issues/3130",
        "cluster",
        "redis_py_pipeline.py",
        "redis==5.2.1",
        "redis==6.0.0",
        found_by=("master-silent",),
    ),
    Pair(
        "https://github.com/redis/redis-py/pull/2377",
        "cluster",
        "redis_py_cluster.py",
        "redis==4.3.4",
        "redis==4.4.0",
        found_by=("master-dies",),
    ),
    Pair(
        "https://github.com/redis/redis-py/issues/3560",
        "sentinel",
        "redis_py_sentinel.py",
        "redis==5.2.1",
        "redis==6.4.0",
        found_by=("new-address",),
        # The last three fail only if a command is in flight when the connection closes.
        other_bugs=dict.fromkeys(
            ["master-silent", "demotion", "rolling-restart", "master-dies", "planned-failover", "split-brain"],
            RETRIES_OLD_MASTER,
        ),
    ),
    Pair(
        "https://github.com/taskforcesh/bullmq/issues/648",
        "managed",
        "bullmq_1_worker.mjs",
        "bullmq@1.39.3",
        "bullmq@1.40.4",
        "ioredis@4.28.5",
        found_by=("demotion",),
        other_bugs={"proxy-outage": "ioredis forgets the BRPOPLPUSH to resend if a connection closes during its ready check"},
    ),
    Pair(
        "https://github.com/redis/node-redis/issues/3127",
        "sentinel",
        "node_redis_sentinel.mjs",
        "@redis/client@5.9.0",
        "@redis/client@5.12.1",
        found_by=("full-restart",),
        other_bugs={"half-open": WRITES_RESET_TIMEOUT},
    ),
    Pair(
        "https://github.com/redis/ioredis/pull/2060",
        "cluster",
        "ioredis_sharded.mjs",
        "ioredis@5.9.1",
        "ioredis@5.9.2",
        found_by=("new-address",),
        other_bugs={
            "full-restart": SAME_MAP,
            "long-outage": SAME_MAP,
            "proxy-outage": SAME_MAP,
            "slot-move": IGNORES_SUNSUBSCRIBE,
            "planned-failover": IGNORES_SUNSUBSCRIBE,
            "split-brain": IGNORES_SUNSUBSCRIBE,
            "master-silent": NO_HEALTH_CHECK,
            "half-open": NO_HEALTH_CHECK,
        },
    ),
]

SECOND_SET = [
    Pair(
        "https://github.com/taskforcesh/bullmq/issues/4378",
        "sentinel",
        "bullmq_worker.mjs",
        "bullmq@5.81.2",
        "bullmq@5.81.3",
        "ioredis@5.11.1",
        found_by=("long-outage",),
        other_bugs=dict.fromkeys(["master-dies", "new-address"], DETECTOR_RACE),
    ),
    Pair(
        "https://github.com/redis/redis-py/issues/435",
        "sentinel",
        "redis_py_2_sentinel.py",
        "redis==2.9.1",
        "redis==2.10.6",
        found_by=("demotion",),
    ),
    Pair(
        "https://github.com/redis/node-redis/pull/3223",
        "cluster",
        "node_redis_sharded.mjs",
        "@redis/client@5.11.0",
        "@redis/client@6.0.0",
        "ioredis@5.11.1",
        found_by=("master-dies",),
        other_bugs=dict.fromkeys(["slot-move", "planned-failover", "rolling-restart", "split-brain"], WRONG_EVENT),
    ),
    Pair(
        "https://github.com/Grokzen/redis-py-cluster/pull/265",
        "cluster",
        "rediscluster_writer.py",
        "redis-py-cluster==1.3.4",
        "redis-py-cluster==1.3.5",
        "redis==2.10.6",
        found_by=("master-silent",),
    ),
    Pair(
        "https://github.com/kragniz/python-etcd3/issues/88",
        "etcd",
        "etcd3_watch.py",
        "etcd3==0.5.2",
        "etcd3==0.6.2",
        GRPC,
        found_by=("compaction",),
    ),
    Pair(
        "https://github.com/kragniz/python-etcd3/pull/203",
        "etcd",
        "etcd3_watch.py --resume",
        "etcd3==0.6.2",
        "etcd3==0.7.0",
        GRPC,
        found_by=("compaction",),
    ),
]

THIRD_SET = [
    Pair(
        "https://github.com/Bogdanp/dramatiq/issues/207",
        "redis",
        "dramatiq_worker.py",
        "dramatiq==1.5.0",
        "dramatiq==1.6.0",
        "redis==3.5.3 prometheus-client==0.2.0",
    ),
    Pair(
        "https://github.com/miguelgrinberg/python-socketio/issues/143",
        "redis",
        "socketio_manager.py",
        "python-socketio==1.8.4",
        "python-socketio==1.9.0",
        "redis==2.10.6 python-engineio==2.3.2",
        other_bugs={"half-open": NO_READ_TIMEOUT},
    ),
    Pair(
        "https://github.com/redis/node-redis/issues/1764",
        "redis",
        "node_redis_subscriber.mjs",
        "@node-redis/client@1.0.0",
        "@node-redis/client@1.0.1",
        other_bugs={"half-open": NO_READ_TIMEOUT},
    ),
    Pair(
        "https://github.com/redis/ioredis/pull/1497",
        "redis",
        "ioredis_script.mjs",
        "ioredis@4.28.4",
        "ioredis@4.28.5",
        other_bugs={"half-open": NO_READ_TIMEOUT},
    ),
    Pair(
        "https://github.com/redis/redis-py/issues/1345",
        "sentinel",
        "redis_py_sentinel_threads.py",
        "redis==3.5.2",
        "redis==3.5.3",
    ),
    Pair(
        "https://github.com/alisaifee/coredis/issues/149",
        "cluster",
        "coredis_subscriber.py",
        "coredis==4.10.3",
        "coredis==4.11.1",
        other_bugs={"master-silent": "after a timeout, the client may raise `InvalidStateError`, and not recover"},
    ),
    Pair(
        "https://github.com/redis/node-redis/pull/3395",
        "cluster",
        "node_redis_transaction.mjs",
        "@redis/client@6.2.0",
        "@redis/client@6.2.1",
        other_bugs=dict.fromkeys(["half-open", "master-silent"], WRITES_RESET_TIMEOUT),
    ),
    Pair(
        "https://github.com/kragniz/python-etcd3/pull/377",
        "etcd",
        "etcd3_rewatch.py",
        "etcd3==0.7.0",
        "etcd3==0.8.0",
        GRPC,
        other_bugs={
            "leader-dies": ONE_ADDRESS,
            "leader-silent": ONE_ADDRESS,
            "new-address": ONE_ADDRESS,
            "half-open": "gRPC sends no pings by default and keeps its connection after timeouts, and a watch has no deadline",
        },
    ),
]
