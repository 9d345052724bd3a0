"""A sentinel's replies to connection commands, compared with those of a real one."""

import contextlib

import pytest
from client import Client
from quorate.resp import ReplyError, encode_command
from sentinels import Sentinel, free_port

CONVERSATION = [
    ("CLIENT", "GETNAME"),
    ("CLIENT", "SETNAME", "worker"),
    ("CLIENT", "SETNAME", "two words"),
    ("CLIENT", "GETNAME"),
    ("CLIENT", "SETNAME", ""),
    ("CLIENT", "GETNAME"),
    ("CLIENT", "SETNAME"),
    ("CLIENT", "ID", "x"),
    ("CLIENT", "nope"),
    ("HELLO", "3", "SETNAME", "two words"),
    ("SENTINEL", "HELP", "x"),
    ("SENTINEL", "DEBUG"),
    ("SHUTDOWN", "ABORT"),
    ("CLIENT", "KILL", "ID", "0"),
    ("CLIENT", "LIST", "TYPE", "nope"),
    ("ACL", "SETUSER", "app", "on", ">pw", "-@all", "+ping", "+auth"),
    ("ACL", "SETUSER", "app", "+nope"),
    ("ACL", "USERS"),
    ("AUTH", "app", "wrong"),
    ("AUTH", "app", "pw"),
    ("SENTINEL", "MASTERS"),
    ("AUTH", "default", "any"),
    ("ACL", "SETUSER", "app", "(+client|getname", "+subscribe", "+unsubscribe", "&a)", "(+acl|whoami &b)"),
    ("ACL", "SETUSER", "app", "(+ping"),
    ("ACL", "SETUSER", "app", "(nopass)"),
    ("AUTH", "app", "pw"),
    ("CLIENT", "GETNAME"),
    ("ACL", "WHOAMI"),
    ("SUBSCRIBE", "b"),
    ("SUBSCRIBE", "a"),
    ("UNSUBSCRIBE",),
    ("AUTH", "default", "any"),
    ("ACL", "WHOAMI"),
    ("ACL", "DELUSER", "app", "nope"),
    ("ACL", "DELUSER", "default"),
    ("SUBSCRIBE", "a"),
    ("PING",),
    ("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "nope"),
    ("SENTINEL", "MASTER"),
    ("SENTINEL", "nope"),
    ("CLIENT", "GETNAME"),
    ("PUBLISH", "a", "b"),
    ("ROLE", "x"),
    ("UNSUBSCRIBE",),
    ("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "nope"),
]

# Our sentinel has the wording of Redis 7.0.
AS_IN_7_0 = {
    "NOPERM User app has no permissions to run the 'sentinel|masters' command": (
        "NOPERM this user has no permissions to run the 'sentinel|masters' command"
    ),
    "NOPERM No permissions to access a channel": (
        "NOPERM this user has no permissions to access one of the channels used as arguments"
    ),
}


@pytest.fixture(scope="module")
def real_and_ours(tmp_path_factory):
    folder, master = tmp_path_factory.mktemp("sentinels"), free_port()
    with contextlib.ExitStack() as stack:
        sentinels = []
        for ours in (False, True):
            sentinels.append(Sentinel(folder, free_port(), master, ours=ours))
            stack.callback(sentinels[-1].kill)
        yield sentinels


def converse(sentinel, protocol):
    replies = []
    with contextlib.closing(Client(sentinel.port, protocol)) as client:
        for command in CONVERSATION:
            client.socket.sendall(encode_command(*command))
            reply = client.message()
            replies.append((command, AS_IN_7_0.get(str(reply), str(reply)) if isinstance(reply, ReplyError) else reply))
    return replies


@pytest.mark.parametrize("protocol", [2, 3])
def test_replies_equal_a_real_sentinels(real_and_ours, protocol):
    real, ours = real_and_ours
    assert converse(ours, protocol) == converse(real, protocol)


def test_hello_names_the_connection_and_gives_its_id(real_and_ours):
    for sentinel in real_and_ours:
        with contextlib.closing(Client(sentinel.port, 3)) as client:
            hello = client.call("HELLO", 3, "SETNAME", "worker")
            assert (client.call("CLIENT", "ID"), client.call("CLIENT", "GETNAME")) == (hello[b"id"], b"worker")


@pytest.mark.parametrize("command", ["SENTINEL", "CLIENT", "ACL", "COMMAND"])
def test_help_lists_subcommands_that_exist(real_and_ours, command):
    real, ours = real_and_ours
    first, *lines = ours.call(command, "HELP")
    for heading in (first, real.call(command, "HELP")[0]):
        assert heading.startswith(command.encode())
        assert b"<subcommand>" in heading
    names = [line.split()[1] for line in lines]
    assert b"HELP" in names
    for name in names:
        assert "unknown subcommand" not in str([real.call(command, name), ours.call(command, name)])


def test_a_selector_in_the_file_survives_a_rewrite(real_and_ours):
    selectors = []
    for sentinel in real_and_ours:
        sentinel.kill()
        sentinel.conf.write_text(sentinel.conf.read_text() + "\nuser reader on nopass (~k &news +ping)\n")
        sentinel.start()
        assert sentinel.call("SENTINEL", "FLUSHCONFIG") == b"OK"
        sentinel.kill()
        sentinel.start()
        [selector] = sentinel.call("ACL", "GETUSER", "reader")[-1]
        selectors.append(selector[:6])
        assert sentinel.call("ACL", "DELUSER", "reader") == 1
    assert selectors == [[b"commands", b"-@all +ping", b"keys", b"~k", b"channels", b"&news"]] * 2
