"""The fixtures. pytest finds them by the package's entry point.

Every run of pytest loads this module and `_marker`, so they import the simulator only when a test needs it.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import closing
from typing import TYPE_CHECKING

import pytest

from . import _marker
from ._marker import STARTED

if TYPE_CHECKING:
    from ._servers import Servers


def serve(system: str, request: pytest.FixtureRequest) -> Iterator[Servers]:
    from ._servers import Servers

    marker = request.node.get_closest_marker("quorate")
    with closing(Servers(system, **(marker.kwargs if marker else {}))) as servers:
        _marker.plan_incident(request.node, servers)
        request.node.stash.setdefault(STARTED, []).append(servers)
        yield servers
        request.node.stash[STARTED].remove(servers)


@pytest.fixture
def redis_server(request: pytest.FixtureRequest) -> Iterator[Servers]:
    """One simulated Redis server."""
    yield from serve("redis", request)


@pytest.fixture
def redis_sentinel(request: pytest.FixtureRequest) -> Iterator[Servers]:
    """Three simulated Redis servers and three sentinels."""
    yield from serve("sentinel", request)


@pytest.fixture
def redis_cluster(request: pytest.FixtureRequest) -> Iterator[Servers]:
    """A simulated Redis Cluster: three masters with a replica each."""
    yield from serve("cluster", request)


@pytest.fixture
def redis_managed(request: pytest.FixtureRequest) -> Iterator[Servers]:
    """Simulated Redis servers behind one endpoint that follows the master."""
    yield from serve("managed", request)


@pytest.fixture
def etcd_cluster(request: pytest.FixtureRequest) -> Iterator[Servers]:
    """Three simulated members of etcd."""
    yield from serve("etcd", request)


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line("markers", "quorate(**settings): the settings of simulated servers")
    config.addinivalue_line("markers", "drill(*incidents, skip=(), timeout=None, strict=False): one test for each incident")
    config.pluginmanager.register(_marker, "quorate-drill")


@pytest.hookimpl(trylast=True)
def pytest_runtest_call(item: pytest.Item) -> None:
    for servers in item.stash.get(STARTED, []):
        if refusal := servers._listener.failure(0, False):
            pytest.fail(refusal, pytrace=False)


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_makereport(item: pytest.Item, call: pytest.CallInfo[None]) -> None:
    if call.excinfo and not call.excinfo.errisinstance(pytest.skip.Exception):
        for servers in item.stash.get(STARTED, []):
            item.add_report_section(call.when, "quorate", servers.report())
