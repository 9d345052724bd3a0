"""What a driver tells a sentinel and a replica about its process: clients, files, scripts and the disk."""

import pytest
from quorate import replication, sentinel


def make(*lines):
    machine = sentinel.Sentinel(sentinel.Config(id="0" * 40, seed=1), ["sentinel monitor m 10.0.0.1 6379 1", *lines])
    replies(machine, machine.persisted)
    return machine


def replies(machine, write):
    found = []
    while outputs := machine.drain():
        for output in outputs:
            if isinstance(output, sentinel.Persist):
                write(output.ticket)
            elif isinstance(output, sentinel.Reply | sentinel.CloseClient):
                found.append(output)
    return found


def test_a_killed_client_gets_an_empty_reply_that_closes_it():
    machine = make()
    machine.accepted(2, "10.0.0.9:7", 0)
    machine.command(1, ["CLIENT", "KILL", "10.0.0.9:7"], 0)
    closed, answer = replies(machine, machine.persisted)
    assert (closed, answer) == (sentinel.CloseClient(2), sentinel.Reply(1, b"+OK\r\n"))


def test_driver_reported_errors_and_cpu_time_appear_in_replies():
    machine = make("sentinel deny-scripts-reconfig no")
    command = ["SENTINEL", "SET", "m", "notification-script", "/notify"]
    machine.script_missing(*sentinel.script_paths(command))
    machine.cpu_used(1_500_000, 2)
    for client, argv in enumerate([command, ["INFO", "cpu"], command]):
        machine.command(client, argv, 0)
    missing, info, unsaved = (reply.data for reply in replies(machine, machine.persist_failed))
    assert b"non existing" in missing
    assert b"used_cpu_sys:0.000002\r\nused_cpu_user:1.500000" in info
    assert b"Failed to save" in unsaved


def test_config_files_yield_driver_directives_and_are_rewritten():
    assert sentinel.driver_directives(["PORT 7", "requirepass a"]) == [["port", "7"]]
    assert sentinel.rewrite_config(["# a", "SENTINEL myid 1"], ["sentinel myid 2"]) == ["# a", "sentinel myid 2"]
    with pytest.raises(sentinel.SettingError, match="ACL file"):
        sentinel.driver_directives(["aclfile users.acl"])


def test_a_replica_keeps_the_database_of_its_stream():
    replica = replication.Server(replication.Config(), 0)
    replica.replicate_from("10.0.0.1", 6379, 0)
    replica.set_stream_database(5)
    assert replica.stream_database == 5
