"""The worker for `quorate.blocking`. Each lane is a thread. Lane 0 is the main one, where a signal handler raises."""

from __future__ import annotations

import contextlib
import os
import signal
import sys
import threading
import time
import warnings
from queue import SimpleQueue
from typing import Any

from protocol import Login, Request, call_on_node, outcome_of, parse, report, run_script, subscribe
from quorate import blocking

login = Login()
redis: blocking.Redis = login.connect(blocking)
subscriptions = contextlib.ExitStack()
is_armed = False


def on_alarm(*_: object) -> None:
    if is_armed:
        raise KeyboardInterrupt


def execute(kind: str, commands: list[list[str]]) -> Any:
    match kind:
        case "call" | "fork":
            return redis.call(*commands[0])
        case "script":
            return run_script(redis, *commands[0])
        case "node":
            return call_on_node(redis, *commands[0])
        case "pipeline":
            return redis.pipeline(commands, transaction=False, raise_on_error=False)
        case "transaction":
            return redis.transaction(commands, raise_on_error=False)
        case "session":
            with redis.session() as session:
                return [session.call(*argv) for argv in commands][-1]
        case "subscribe":
            start_thread(listen, commands[0][1], subscriptions.enter_context(subscribe(redis, *commands[0])))
        case "visit":
            with subscribe(redis, *commands[0]):
                pass
        case "login":
            login.change(redis, commands[0][0])
    return None


def attempt(request: Request) -> dict[str, Any]:
    try:
        return {"reply": execute(request.kind, request.commands)}
    except Exception as error:
        return outcome_of(error)


def attempt_with_alarm(request: Request) -> dict[str, Any]:
    global is_armed
    try:
        is_armed = True
        signal.setitimer(signal.ITIMER_REAL, request.interrupt_seconds)
        outcome = attempt(request)
        is_armed = False
    except KeyboardInterrupt:
        is_armed = False
        outcome = {"interrupt": "signal", "is_abandoned": True}
    signal.setitimer(signal.ITIMER_REAL, 0)
    return outcome


def serve_in_child(request: Request) -> None:
    if child := os.fork():
        os.waitpid(child, 0)
        return
    try:
        outcome = attempt(request)
        redis.close()
        report(id=request.id, interrupt="fork", **outcome)
    finally:
        os._exit(0)


def serve(lane: SimpleQueue[Request]) -> None:
    while True:
        request = lane.get()
        if request.kind == "fork":
            serve_in_child(request)
        elif request.interrupt_seconds and request.lane == 0:
            report(id=request.id, **attempt_with_alarm(request))
        else:
            report(id=request.id, **attempt(request))


def listen(name: str, messages: blocking.Messages[Any]) -> None:
    while True:
        try:
            for message in messages:
                report(subscription=name, payload=message.payload, gaps=messages.interruptions + messages.missed)
                if message.payload == "burst1":
                    time.sleep(2)
            return
        except Exception as error:
            report(subscription=name, **outcome_of(error))


def dispatch(lanes: dict[int, SimpleQueue[Request]]) -> None:
    for request in map(parse, sys.stdin):
        if request.lane not in lanes:
            lanes[request.lane] = SimpleQueue()
            start_thread(serve, lanes[request.lane])
        lanes[request.lane].put(request)
    os._exit(0)


def start_thread(target: Any, *arguments: Any) -> None:
    """Starts a thread that blocks the alarm, so that the signal interrupts the main thread's system calls."""
    mask = signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGALRM])
    threading.Thread(target=target, args=arguments, daemon=True).start()
    signal.pthread_sigmask(signal.SIG_SETMASK, mask)


# Python warns of a fork among threads, which is one of the interrupts.
warnings.filterwarnings("ignore", ".*multi-threaded", DeprecationWarning)
signal.signal(signal.SIGALRM, on_alarm)
main_lane = SimpleQueue[Request]()
start_thread(dispatch, {0: main_lane})
serve(main_lane)
