"""Each supported major version of redis-py and valkey-py on the drop-in, in a process of its own."""

import os
import subprocess
import sys
from pathlib import Path

import pytest
from quorate.compat import _clients

ROOT = Path(__file__).resolve().parents[3]
# One environment holds one version of a package. The newest are in requirements-dev.txt, and pip installs the others apart.
OLDER = [("redis", "4.6.0"), ("redis", "5.3.1"), ("redis", "6.4.0"), ("redis", "7.4.1")]
VERSIONS = [*OLDER, ("redis", "8.2.1"), ("valkey", "6.2.0")]
IMPORT = "from quorate.compat import hiredis"


def python(*arguments, path=""):
    env = {**os.environ, "PYTHONPATH": str(path)}
    done = subprocess.run([sys.executable, "-P", *arguments], env=env, capture_output=True, text=True, timeout=300, check=False)
    assert done.returncode == 0, done.stderr
    return done


@pytest.fixture(scope="module", params=VERSIONS, ids="-".join)
def client(request):
    """Returns the package, its version, and the folder that holds it."""
    package, version = request.param
    if request.param not in OLDER:
        return package, version, ""
    folder = Path(sys.prefix, "older-clients", f"{package}-{version}")
    if not folder.exists():
        # The live tests of several servers run side by side, so the folder appears whole or not at all.
        partial = folder.with_name(f"{folder.name}.{os.getpid()}")
        python("-m", "pip", "install", "--quiet", "--target", partial, f"{package}=={version}")
        try:
            partial.rename(folder)
        except OSError:
            assert folder.exists()
    return package, version, folder


def test_every_supported_major_version_is_tested_and_documented():
    manual = (ROOT / "docs/reference/drop-ins.md").read_text("utf-8")
    for supported in (_clients.REDIS, _clients.VALKEY):
        tested = [version.partition(".")[0] for package, version in VERSIONS if package == supported.package]
        assert tested == list(map(str, supported.majors))
        assert f"| {supported.package}-py | {', '.join(tested)} |" in manual


def test_results_equal_those_of_the_clients_own_parser(client, port, protocol):
    package, version, path = client
    program = Path(__file__).with_name("drop_in_client.py")
    ours, theirs = (python(program, package, str(port), str(protocol), parser, path=path) for parser in ("ours", "theirs"))
    assert ours.stdout.startswith(f"{version}\n")
    assert (ours.stdout, ours.stderr) == (theirs.stdout, "")


def test_a_late_install_reports_open_connections_and_serves_new_ones(client, port):
    package, _, path = client
    program = f"""
import {package}, {package}.asyncio
{IMPORT}
client = {package}.Redis("127.0.0.1", {port})
client.ping()
print(hiredis.is_active())
hiredis.install()
print(hiredis.is_active())
client.connection_pool.disconnect()
client.ping()
print(hiredis.is_active(), isinstance(client.connection_pool._available_connections[0]._parser._reader, hiredis.Reader))
"""
    done = python("-c", program, path=path)
    assert done.stdout.split() == ["False", "False", "True", "True"]
    assert "RuntimeWarning: quorate.compat: connections that are open" in done.stderr


def test_valkey_py_that_chose_its_own_parser_is_reported():
    program = (
        f"import sys; sys.modules['libvalkey'] = None; import valkey; {IMPORT}; hiredis.install(); print(hiredis.is_active())"
    )
    done = python("-c", program)
    assert done.stdout == "False\n"
    assert "<string>:1: RuntimeWarning: quorate.compat: valkey was imported already" in done.stderr


def test_an_unsupported_version_is_reported(tmp_path):
    (tmp_path / "redis-99.0.dist-info").mkdir()
    (tmp_path / "redis-99.0.dist-info/METADATA").write_text("Name: redis\nVersion: 99.0\n")
    assert "redis 99.0 is not supported" in python("-c", f"{IMPORT}; hiredis.install()", path=tmp_path).stderr
