"""Fixtures that the tests of the drivers' features import: a server, and each driver's `connect`."""

from __future__ import annotations

import contextlib

import pytest
from drivers import KINDS, connector, every_connector, failing_on_hang, private_server


@pytest.fixture(name="server")
def server_fixture(tmp_path):
    with private_server(tmp_path) as server:
        yield server


@pytest.fixture(name="connect", params=KINDS)
def connect_fixture(request):
    with connector(request.param) as connect:
        yield connect


@pytest.fixture(name="connectors")
def connectors_fixture():
    with failing_on_hang(), every_connector() as connectors:
        yield connectors


@pytest.fixture(name="start")
def start_fixture():
    with contextlib.ExitStack() as stack:

        def start(kind, *arguments, **options):
            process = kind(*arguments, **options)
            stack.callback(process.kill)
            return process

        yield start
