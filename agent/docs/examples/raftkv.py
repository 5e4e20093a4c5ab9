"""Follows a RaftKV prefix or holds a lock. Python 3.8 or later; see README.md."""
import json
import os
import sys
import threading
import time
from collections import namedtuple
from contextlib import contextmanager, suppress
from http.client import HTTPException
from urllib.error import HTTPError
from urllib.parse import quote, urlencode
from urllib.request import Request, urlopen


class Refused(Exception):
    """An error that retrying on another node cannot fix."""


def send(method, url, token, timeout, body=None, headers=()):
    request = Request(url, body, dict(headers), method=method)
    if token:
        request.add_header("Authorization", f"Bearer {token}")
    try:
        return urlopen(request, timeout=timeout)
    except HTTPError as answer:
        return answer


# ---- Follow a prefix


def follow(nodes, token, prefix):
    """Yields a dict from each key to its latest put event, at the start and after each change."""
    copy, query = {}, {"prefix": prefix, "initial": "true"}
    while True:
        for node in nodes:
            changes, reset = [], False  # buffered since the last bookmark
            with suppress(OSError, HTTPException, ValueError):  # disconnected, idle for 30 s, or a truncated line
                with send("GET", f"{node}/watch?{urlencode(query)}", token, 30) as answer:
                    if answer.getcode() in (400, 401, 403, 413):
                        raise Refused(answer.read().decode())
                    for line in map(json.loads, answer if answer.getcode() == 200 else ()):
                        if "end" in line:
                            break
                        if line.get("reset"):
                            changes, reset = [], True
                        changes += line.get("changes", [])
                        if "revision" not in line:
                            continue
                        if reset:
                            copy = {}
                        for change in changes:
                            key = ("base64:" if "key_encoding" in change else "") + change["key"]
                            if change["op"] == "put":
                                copy[key] = change
                            else:
                                copy.pop(key, None)
                        if reset or changes:
                            yield copy
                        query["after"], changes, reset = line["revision"], [], False
            time.sleep(0.25)


# ---- Hold a lock

Answer = namedtuple("Answer", "status headers body sent")  # status 0 means no response


class Lock:
    def __init__(self, nodes, token, key, ttl):
        self.nodes, self.token, self.key, self.ttl = nodes, token, key, ttl
        self.turn, self.over = 0, threading.Event()
        self.session = self.renewed = self.fence = None

    @contextmanager
    def held(self, value):
        """Acquires the lock and releases it after the block. Call only once per Lock."""
        opened = self._insist("POST", f"/sessions?ttl={self.ttl}s", 201)
        self.session, self.renewed = json.loads(opened.body)["session"], opened.sent
        threading.Thread(target=self._renew, daemon=True).start()
        try:
            self.fence = self._take(value)
            yield self
        finally:
            self.over.set()
            with suppress(Refused):  # if no node is reachable, the session expires
                any(self._call("DELETE", f"/sessions?session={self.session}").status == 204 for _ in self.nodes)

    def left(self):
        """Returns how many more seconds the lock is guaranteed to be held, with a margin of 10% of the TTL."""
        return 0 if self.over.is_set() else self.renewed + 0.9 * self.ttl - time.monotonic()

    def put(self, key, value):
        """Writes only if the lock is still held. Stop on False: the lock is lost or the outcome is unknown."""
        batch = json.dumps({"conditions": [{"key": self.key, "revision": self.fence}],
                            "operations": [{"op": "put", "key": key, "value": value}]}).encode()
        while (left := self.left()) > 0:
            status = self._call("POST", "/batch", batch, {"Content-Type": "application/json"}, wait=left).status
            if status == 200:
                return True
            if status not in (429, 503):  # only these are safe to retry: the write was not applied
                self.over.set()
        return False

    def _take(self, value):
        path = "/keys/" + quote(self.key, safe="")
        wait = min(self.ttl, 25)  # proxies time out longer requests
        while True:
            answer = self._call("PUT", f"{path}?session={self.session}&wait={wait}s", value.encode(),
                                {"If-None-Match": "*"}, wait=wait)
            if answer.status != 201:  # an attempt whose response was lost may have acquired the lock
                answer = self._insist("GET", path, 200, 404)
            if answer.status == 201 or answer.headers["X-Raftkv-Session"] == self.session:
                return int(answer.headers["ETag"].strip('"'))

    def _renew(self):
        with suppress(Refused):  # SESSION_LOST
            while not self.over.wait(self.renewed + self.ttl / 3 - time.monotonic()):
                answer = self._call("PUT", f"/sessions?session={self.session}")
                if answer.status == 200 and (self.fence is None or self._still_held()):
                    self.renewed = answer.sent
        self.over.set()

    def _still_held(self):
        """Checks the lock's key, which can be deleted, overwritten or lost in a restore while the session is valid."""
        answer = self._call("GET", "/keys/" + quote(self.key, safe=""))
        if answer.status == 404 or answer.status == 200 and answer.headers["ETag"] != f'"{self.fence}"':
            raise Refused("the lock was lost")
        return answer.status == 200

    def _insist(self, method, path, *wanted):
        while (answer := self._call(method, path)).status not in wanted:
            pass
        return answer

    def _call(self, method, path, body=None, headers=(), wait=0):
        """Sends one request, and switches nodes if this node is unavailable."""
        turn, sent = self.turn, time.monotonic()
        try:
            with send(method, self.nodes[turn] + path, self.token, wait + self.ttl / 5, body, headers) as got:
                answer = Answer(got.getcode(), got.headers, got.read(), sent)
        except (OSError, HTTPException):
            answer = Answer(0, None, b"", sent)
        if answer.status in (0, 429) or answer.status >= 500 and answer.status != 501:
            self.turn = (turn + 1) % len(self.nodes)
            time.sleep(0.1)
        elif answer.status >= 300 and answer.status != 412 and (method, answer.status) != ("GET", 404):
            raise Refused(answer.body.decode())
        return answer


# ---- Command-line demo


def work(lock):
    """Simulates work until Enter is pressed."""
    enter = threading.Thread(target=os.read, args=(0, 1), daemon=True)
    enter.start()
    first = last = int(time.time() * 1000)
    if lock.put(lock.key + "/state", f"begun by {lock.fence}"):
        print("holding", lock.fence, flush=True)
    while enter.is_alive() and lock.left() > 0.1:  # do not start a step that might outlast the lock
        last = int(time.time() * 1000)
        time.sleep(0.1)
    done = not enter.is_alive() and lock.put(lock.key + "/state", f"finished by {lock.fence}")
    print("done" if done else "lost", "after steps from", first, "to", last, flush=True)
    return done


def main(nodes, token, arguments):
    if len(arguments) == 2 and arguments[0] == "follow":
        for copy in follow(nodes, token, arguments[1]):
            print(json.dumps({key: put.get("value") for key, put in copy.items()}), flush=True)
    elif len(arguments) == 3 and arguments[0] == "lock":
        with Lock(nodes, token, arguments[1], int(arguments[2])).held("python") as lock:
            return 0 if work(lock) else 1
    return "usage: raftkv.py follow PREFIX | lock KEY TTL_SECONDS"


if __name__ == "__main__":
    sys.exit(main(os.environ.get("KV_NODES", "http://127.0.0.1:8080").split(","), os.environ.get("KV_TOKEN"), sys.argv[1:]))
