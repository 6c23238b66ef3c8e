"""Holds a user's Python function, and calls it for the worker. protocol/runner-messages.ts describes their messages."""
import importlib.util
import io
import json
import os
import sys
import threading
import time
import types

requests, replies = os.fdopen(3, "rb"), os.fdopen(4, "wb")
for descriptor in (3, 4):
    os.set_inheritable(descriptor, False)
replying = threading.Lock()


def reply(tag, text=""):
    # A lone surrogate becomes its JSON escape.
    line = (tag + text + "\n").encode("utf-8", "backslashreplace")
    with replying:
        replies.write(line)
        replies.flush()


class Printed(io.RawIOBase):
    """Sends what the function prints along with its results, whose order tells which input printed it."""

    owner = os.getpid()

    def writable(self):
        return True

    def fileno(self):
        return 1

    def write(self, data):
        if os.getpid() != self.owner:
            return os.write(1, data)
        reply("P", json.dumps(bytes(data).decode("utf-8", "replace")))
        return len(data)


def plain(value):
    """Converts what has an obvious form in JSON, such as an array of NumPy."""
    if hasattr(value, "tolist"):
        return value.tolist()
    if isinstance(value, (set, frozenset, types.GeneratorType)):
        return list(value)
    if isinstance(value, os.PathLike):
        return os.fspath(value)
    raise TypeError("the result holds a value of type %s, which has no form in JSON" % type(value).__name__)


encode = json.JSONEncoder(separators=(",", ":"), ensure_ascii=False, allow_nan=False, default=plain).encode


def describe(error):
    import traceback

    frames = error.__traceback__
    inner = (__file__, json.__file__, json.encoder.__file__, "<frozen importlib")
    while frames is not None and frames.tb_frame.f_code.co_filename.startswith(inner):
        frames = frames.tb_next
    return json.dumps("".join(traceback.format_exception(type(error), error, frames)).rstrip())


def load(file, entry):
    name = os.path.splitext(file)[0]
    sys.path[0], sys.argv = os.getcwd(), [file]
    spec = importlib.util.spec_from_file_location(name, os.path.abspath(file))
    module = importlib.util.module_from_spec(spec)
    sys.modules.setdefault(name, module)
    spec.loader.exec_module(module)
    if callable(getattr(module, entry or "run", None)):
        return getattr(module, entry or "run")
    public = [
        key
        for key, value in vars(module).items()
        if callable(value) and not isinstance(value, type) and getattr(value, "__module__", "") == name and key[0] != "_"
    ]
    if not entry and len(public) == 1:
        return getattr(module, public[0])
    choice = "; choose one as in %s:%s" % (file, public[0]) if public else ""
    raise LookupError("%s has no function %s. It has: %s%s" % (file, entry or "run", ", ".join(public) or "none", choice))


loop = None


def awaited(value):
    global loop
    if not isinstance(value, types.CoroutineType):
        return value
    import asyncio

    loop = loop or asyncio.new_event_loop()
    return loop.run_until_complete(value)


def serve(file, entry, budget_ms, chunk_length, value_length):
    printed = io.TextIOWrapper(io.BufferedWriter(Printed()), "utf-8", "backslashreplace", line_buffering=True)
    sys.stdout = sys.stderr = printed
    try:
        function = load(file, entry)
    except BaseException as error:
        reply("E", describe(error))
        return
    reply(".")
    cut = int(value_length) + 1
    for request in requests:
        until, room = time.monotonic() + int(budget_ms) / 1000, int(chunk_length)
        for text in request.decode().split("\x1f"):
            try:
                tag, value = "R", encode(awaited(function(json.loads(text))))[:cut]
            except BaseException as error:
                tag, value = "E", describe(error)
            if not printed.closed:
                printed.flush()
            reply(tag, value)
            room -= len(value)
            if room <= 0 or time.monotonic() > until:
                break
        reply(".")


if __name__ == "__main__":
    serve(*sys.argv[2:])
