"""Each subject loads on first use, and a program cannot tell when that was. Every test starts a new interpreter."""

from __future__ import annotations

import pickle
import subprocess
import sys
import textwrap
import typing
from collections.abc import Iterable, Iterator
from pathlib import Path

import pytest
import quorate
from quorate import cluster, resp
from quorate.cluster import node
from quorate.testing import Servers

SUBJECTS = ["client", "cluster", "raft", "replication", "resp", "revision", "sentinel", "sim", "trace"]
NESTED = ["cluster.node", "cluster.planning", "revision.client", "sentinel.discovery"]
MACHINES = {
    f"quorate.{prefix}{name}"
    for name in ("cluster", "raft", "replication", "revision", "sentinel", "sim", "trace")
    for prefix in ("", "_records.")
}
LAZY_MODULES = [
    "quorate",
    "quorate.aio",
    "quorate.blocking",
    "quorate.cluster",
    "quorate.compat",
    "quorate.resp",
    "quorate.revision",
    "quorate.sentinel",
    "quorate.testing",
]


def run(*parts: str) -> str:
    """Runs a program, and returns its output."""
    program = "\n".join(map(textwrap.dedent, parts))
    result = subprocess.run([sys.executable, "-W", "error", "-c", program], capture_output=True, text=True, timeout=120)
    assert (result.returncode, result.stderr) == (0, "")
    return result.stdout


def loaded_by(program: str) -> set[str]:
    return set(run("import sys; _before = set(sys.modules)", program, "print(*set(sys.modules) - _before)").split())


def first_bus_message(machine: node.Node) -> node.Message:
    while outputs := machine.drain():
        for output in outputs:
            match output:
                case node.Persist(ticket=ticket):
                    machine.persisted(ticket)
                case node.Connect(link=link):
                    machine.connected(link, 100)
                case node.Send(message=message):
                    return message
    raise AssertionError("the node has sent nothing")


@pytest.fixture(scope="module")
def url() -> Iterator[str]:
    with Servers("redis") as servers:
        yield f"redis://127.0.0.1:{servers.port}"


# ---- what is loaded


@pytest.mark.parametrize(
    "program",
    [
        "import quorate",
        r"""
        from quorate.resp import NEED_MORE, Decoder, ReplyError, encode_command
        encode_command("GET", "key")
        decoder = Decoder()
        assert decoder.poll() is NEED_MORE
        decoder.feed(b"*2\r\n%1\r\n+a\r\n:1\r\n-ERR no\r\n")
        assert decoder.poll() == [{b"a": 1}, ReplyError("ERR no")]
        """,
        """
        from quorate.resp import RequestDecoder, encode
        decoder = RequestDecoder()
        decoder.feed(encode([b"PING"]))
        assert decoder.poll() == [b"PING"]
        """,
        r"""
        from quorate.compat import hiredis
        reader = hiredis.Reader()
        reader.feed(b"*1\r\n:1\r\n")
        assert reader.gets() == [1]
        """,
    ],
    ids=["package", "client", "server", "drop-in"],
)
def test_codec_loads_no_machine_and_no_slow_standard_module(program: str) -> None:
    assert not loaded_by(program) & {*MACHINES, "quorate._records.client", "dataclasses", "inspect", "re", "typing"}


def test_drop_in_needs_no_enum() -> None:
    assert "enum" not in loaded_by(r"""
        from quorate.compat import hiredis
        reader = hiredis.Reader()
        reader.feed(b"*1\r\n:1\r\n")
        assert reader.gets() == [1]
    """)


def test_installing_the_drop_in_without_a_client_reads_no_metadata() -> None:
    loaded = loaded_by("""
        from quorate.compat import hiredis
        sys.path[:] = [folder for folder in sys.path if "site-packages" not in folder]
        hiredis.install()
    """)
    assert not loaded & {"importlib.metadata", "dataclasses"}


def test_polling_imports_nothing() -> None:
    """An import can fail, as without a free file descriptor, and the reply would then be lost."""
    run(r"""
        import sys
        from quorate.resp import Decoder, RequestDecoder
        plain, requests = Decoder(), RequestDecoder()
        before = set(sys.modules)
        plain.feed(b"|1\r\n+a\r\n+b\r\n-ERR no\r\n=5\r\ntxt:a\r\n>1\r\n:1\r\n")
        requests.feed(b"PING\r\n")
        assert len(plain.poll_all()) == 3 and requests.poll() and not plain.poll() and not requests.poll()
        assert set(sys.modules) == before

        attributed = Decoder(attributes=True)
        before = set(sys.modules)
        attributed.feed(b"|1\r\n+a\r\n+b\r\n+first\r\n")
        assert attributed.poll().value == b"first"
        assert set(sys.modules) == before
    """)


def test_classes_stay_the_same_after_a_tool_restores_the_modules() -> None:
    run("""
        import sys
        from unittest import mock
        import quorate

        def use():
            from quorate.resp import NEED_MORE, Decoder
            from quorate.sim import SimError, World
            assert Decoder().poll() is NEED_MORE
            try:
                World.from_script("no such kind")
            except SimError as error:
                return type(error), quorate.sim.View, NEED_MORE

        with mock.patch.dict(sys.modules):
            first = use()
        assert "quorate._records.sim" not in sys.modules
        assert use() == first
    """)


def test_annotations_of_the_quickly_loaded_modules_can_be_evaluated() -> None:
    from quorate.compat import libvalkey

    assert typing.get_type_hints(resp.Pairs.get_all)["return"] == list[typing.Any]
    assert typing.get_type_hints(resp.Request.__init__)["arguments"] == Iterable[bytes]
    assert typing.get_type_hints(quorate.raft.RaftError.__init__)["details"] is typing.Any
    assert typing.get_type_hints(libvalkey.Reader.__init__)["notEnoughData"] is typing.Any
    assert typing.get_type_hints(cluster.RouterConfig.__setstate__)["self"] is typing.Any


def test_blocking_client_loads_no_other_subject_and_no_asyncio(url: str) -> None:
    loaded = loaded_by(f"""
        from quorate import blocking
        with blocking.connect({url!r}) as redis, redis.lock("lock"):
            assert redis.get("key") is None
    """)
    assert not loaded & {*MACHINES, "quorate._etcd", "quorate._records.resp", "asyncio"}


def test_asyncio_client_loads_no_other_subject(url: str) -> None:
    loaded = loaded_by(f"""
        import asyncio
        from quorate import aio
        async def main():
            async with aio.connect({url!r}) as redis:
                assert await redis.get("key") is None
        asyncio.run(main())
    """)
    assert not loaded & {*MACHINES, "quorate._etcd", "quorate._records.resp"}


def test_calls_of_a_client_import_nothing(url: str) -> None:
    """A signal handler may call the client while its thread is in the middle of any import."""
    run(f"""
        import sys
        from quorate import blocking
        before = set(sys.modules)
        with blocking.connect({url!r}) as redis:
            redis.hset("hash", "field", 1)
            redis.pipeline([["HGETALL", "hash"], ["GET", "hash"]], transaction=False, raise_on_error=False)
            redis.nodes()
            redis.stats()
        assert not [name for name in set(sys.modules) - before if not name.startswith("encodings.")]
    """)


def test_unused_pytest_plugin_loads_no_simulator(tmp_path: Path) -> None:
    (tmp_path / "test_other.py").write_text("def test_other(): pass\n")
    loaded = loaded_by(f"import pytest; assert pytest.main(['-q', '-p', 'no:cacheprovider', {str(tmp_path)!r}]) == 0")
    assert "quorate.testing._marker" in loaded
    assert not loaded & {*MACHINES, "quorate._quorate", "quorate.testing._servers"}


# ---- names


@pytest.mark.parametrize("name", SUBJECTS + NESTED)
def test_subject_is_an_attribute_of_the_package(name: str) -> None:
    assert run(f"import quorate; print(quorate.{name}.__name__)") == f"quorate.{name}\n"


@pytest.mark.parametrize("name", LAZY_MODULES)
def test_unloaded_names_are_listed_and_exported(name: str) -> None:
    run(f"""
        import pydoc, {name} as module
        assert set(module.__all__) <= set(dir(module))
        assert not hasattr(module, "missing")
        from {name} import *
        assert set(module.__all__) <= set(globals())
        assert pydoc.render_doc(module)
    """)


def test_loading_a_name_keeps_the_patch_of_another() -> None:
    run("""
        from unittest import mock
        from quorate import resp
        with mock.patch("quorate.resp.Limits") as patched:
            assert resp.Token.__name__ == "Token" and resp.Limits is patched
        assert resp.Limits().max_depth == 1024
    """)


PACKAGE = Path(quorate.__file__).parent
DATACLASS_MODULES = sorted(
    ".".join(path.relative_to(PACKAGE).with_suffix("").parts).removesuffix(".__init__")
    for path in PACKAGE.rglob("*.py")
    if "@dataclass" in path.read_text(encoding="utf-8")
)
PRIVATE_MODULES = sorted(
    ".".join(path.relative_to(PACKAGE).with_suffix("").parts)
    for path in [*PACKAGE.glob("_[a-z]*.py"), *PACKAGE.glob("_records/[a-z]*.py")]
)


@pytest.mark.parametrize(
    "name",
    [
        "_client.Connect",
        "_cluster.map_again",
        "_cluster.router_again",
        "_gateway.Send",
        "_node.message_again",
        "_raft.again",
        "_sim.again",
    ],
)
def test_names_in_stored_pickles_load_first(name: str) -> None:
    module, _, member = name.partition(".")
    run(f"""
        import inspect, pickle, sys
        from unittest import mock
        pickled = b"cquorate.{module}\\n{member}\\np0\\n."
        import quorate
        with mock.patch.dict(sys.modules):
            loaded = pickle.loads(pickled)
        assert pickle.loads(pickled) is loaded
        __import__(loaded.__module__)
        assert "{member}" in inspect.getsource(loaded)
    """)


def test_a_class_outlives_a_tool_that_restores_the_modules() -> None:
    run("""
        import inspect, pydoc, sys, typing
        from unittest import mock
        import quorate
        with mock.patch.dict(sys.modules):
            import quorate.client
        from quorate.client import Connect, Failed
        assert "address" in typing.get_type_hints(Connect)
        assert "class Failed" in inspect.getsource(Failed)
        assert pydoc.locate("quorate._records.client.Failed") is Failed
    """)


@pytest.mark.parametrize("name", DATACLASS_MODULES)
def test_typing_is_loaded_before_a_dataclass_is_defined(name: str) -> None:
    """`dataclasses` takes `typing` from `sys.modules`, and fails if another thread is still loading it."""
    run(f"""
        import dataclasses, sys
        define = dataclasses.dataclass
        def checked(*args, **options):
            assert "typing" in sys.modules
            return define(*args, **options)
        dataclasses.dataclass = checked
        import quorate.{name}
    """)


@pytest.mark.parametrize("name", PRIVATE_MODULES)
def test_classes_have_their_public_names_before_their_public_module_is_imported(name: str) -> None:
    run(f"""
        import quorate.{name} as module
        def names():
            return {{name: repr(value) for name, value in vars(module).items() if isinstance(value, type)}}
        before = names()
        from quorate import *
        {", ".join(NESTED)}
        assert names() == before
    """)


@pytest.mark.parametrize("name", sorted({*SUBJECTS, *NESTED} - {"client"}))
def test_exported_classes_name_a_public_module_that_has_them(name: str) -> None:
    module = __import__(f"quorate.{name}", fromlist=["__all__"])
    for value in (getattr(module, exported) for exported in module.__all__):
        if isinstance(value, type):
            assert "._" not in value.__module__
            assert pickle.loads(pickle.dumps(value)) is value


def test_object_from_rust_pickles_under_the_name_of_an_unloaded_module() -> None:
    output = run("""
        import pickle
        from quorate.client import Client
        address = Client("redis://127.0.0.1:1").first_address
        print(type(address), b"quorate.sentinel" in pickle.dumps(address))
    """)
    assert output == "<class 'quorate.sentinel.Address'> True\n"


def test_unpickled_objects_look_and_pickle_the_same() -> None:
    machine = node.Node(node.Config(id="f" * 40, port=7000, seed=1), 0)
    machine.command(["CLUSTER", "MEET", "127.0.0.1", 7001], 0)
    machine.tick(100)
    message = first_bus_message(machine)
    for value in message, cluster.SlotMap(), resp.Limits(max_depth=3), resp.Attributed(1, {}), cluster.UnknownSlot("a", "b"):
        data = pickle.dumps(value)
        output = run(f"import pickle; value = pickle.loads({data!r}); print(type(value), pickle.dumps(value))")
        assert output == f"{type(value)} {data!r}\n"


def test_default_limits_are_those_of_the_classes() -> None:
    assert resp.Decoder().limits == resp.Limits()
    assert resp.Decoder().state_hash() == resp.Decoder(limits=resp.Limits()).state_hash()
    assert resp.RequestDecoder().limits == resp.RequestLimits()
    assert resp.RequestDecoder().state_hash() == resp.RequestDecoder(limits=resp.RequestLimits()).state_hash()


def test_drills_read_the_clock_from_before_their_first_use() -> None:
    run("""
        import time
        from unittest import mock
        from quorate import testing
        with mock.patch("time.monotonic", lambda: -1.0):
            testing.drill
            from quorate.testing._runs import read_clock
            assert read_clock() > 0
    """)


# ---- threads

FIRST_USES = r"""
    import sys, threading
    import quorate
    from quorate import resp

    def attributed():
        decoder = resp.Decoder(attributes=True)
        decoder.feed(b"|1\r\n+a\r\n:1\r\n:2\r\n")
        return type(decoder.poll())
"""


def test_first_use_from_many_threads_at_once() -> None:
    uses = [f"quorate.{name}.__all__" for name in SUBJECTS + NESTED]
    uses += [f"__import__('quorate.{name}')" for name in [*NESTED, "compat.hiredis", "compat.libvalkey"]]
    uses += ["attributed()", "resp.Limits", "resp.Decoder().limits", "__import__('quorate.blocking').blocking.Etcd"]
    run(
        FIRST_USES,
        f"""
        uses = {uses * 2!r}
        barrier = threading.Barrier(len(uses))
        def use(expression):
            barrier.wait()
            eval(expression)
        sys.setswitchinterval(1e-5)
        for expression in uses:
            threading.Thread(target=use, args=[expression]).start()
        """,
    )
