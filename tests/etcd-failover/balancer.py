"""HAProxy as one address for all members, behind a link that can be slowed down."""

import contextlib
import shutil
import subprocess

from members import Relay, reserve_port

# Like a Kubernetes service, it takes a while to notice a failed member, and leaves its connections open.
SETTINGS = """
global
    maxconn 400
listen etcd
    bind 127.0.0.1:{port}
    mode tcp
    balance roundrobin
    timeout connect 5s
    timeout client 1h
    timeout server 1h
    option httpchk GET /health
    default-server check inter 3s fall 3 rise 1
"""


class Balancer:
    def __init__(self, members, stack):
        port, path = reserve_port(stack), members.folder / "haproxy.cfg"
        pairs = zip(members.urls, members.health_ports, strict=True)
        servers = [f"    server m{health} {url.removeprefix('https://')} port {health}\n" for url, health in pairs]
        path.write_text(SETTINGS.format(port=port) + "".join(servers))
        log = stack.enter_context((members.folder / "haproxy.log").open("w"))
        process = subprocess.Popen([shutil.which("haproxy") or "/usr/sbin/haproxy", "-db", "-f", path], stderr=log)
        stack.callback(process.wait)
        stack.callback(process.kill)
        self.link = Relay(port)
        stack.callback(self.link.listener.close)
        self.url = self.link.url.replace("http:", "https:")

    @contextlib.contextmanager
    def slow_link(self, _):
        self.link.delay = 0.3
        yield
        self.link.delay = 0
