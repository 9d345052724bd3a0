"""Kills the members of a replicated counter under load, and checks what its clients saw."""

import math
import random
import threading
import time
from concurrent.futures import ThreadPoolExecutor


def linearizable(history):
    """Checks (command, start, end, value) records. An increment with an unknown outcome has the value None."""
    known = [op for op in history if op[3] is not None]
    unknown = sorted(op[1] for op in history if op[3] is None)
    counted = {op[3] for op in known if op[0] == "incr"}
    if len(counted) != sum(op[0] == "incr" for op in known) or 0 in counted:
        return False
    gaps = [value for value in range(1, max((op[3] for op in known), default=0) + 1) if value not in counted]
    if len(gaps) > len(unknown):
        return False
    # The values fix the order. The earliest unknown increments are the best fit for the gaps.
    known += [("incr", start, math.inf, value) for start, value in zip(unknown, gaps, strict=False)]
    now = -math.inf
    for _, start, end, _ in sorted(known, key=lambda op: (op[3], op[0] == "get", op[1])):
        now = max(now, start)
        if now > end:
            return False
    return True


def check_history_under_sigkill(group, seed):
    history, stop = [], threading.Event()

    def client(seed):
        rng = random.Random(seed)
        while not stop.wait(0.005):
            line, start = rng.choice(["get", "incr"]), time.monotonic()
            reply = group.ask(rng.randint(1, 3), line)
            if reply.startswith("ok "):
                history.append((line, start, time.monotonic(), int(reply[3:])))
            elif reply == "unknown" and line == "incr":
                history.append((line, start, math.inf, None))

    rng = random.Random(seed)
    with ThreadPoolExecutor(4) as pool:
        clients = [pool.submit(client, seed) for seed in range(4)]
        try:
            for victims in [*([id] for id in rng.sample([1, 2, 3], 3)), rng.sample([1, 2, 3], 2), [1, 2, 3], []]:
                count = len(history)
                deadline = time.monotonic() + 30
                while sum(op[0] == "incr" and op[3] is not None for op in history[count:]) < 10:
                    assert time.monotonic() < deadline, "no progress"
                    time.sleep(0.02)
                time.sleep(rng.uniform(0, 0.3))
                group.kill(*victims)
                group.start(*victims)
        finally:
            stop.set()
    for one in clients:
        one.result()
    history.append(("get", time.monotonic(), math.inf, group.until_ok("get")))
    assert linearizable(history)
