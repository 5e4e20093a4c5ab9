"""Follows a prefix of RaftKV, or holds a lock there. Python 3.8 or later; see README.md."""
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
    """No other node would answer otherwise."""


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
    """Yields a dict from each key to its last put: at the start, and after each change."""
    copy, query = {}, {"prefix": prefix, "initial": "true"}
    while True:
        for node in nodes:
            changes, reset = [], False  # since the last bookmark
            with suppress(OSError, HTTPException, ValueError):  # lost, silent for 30 s, or cut within a line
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

Answer = namedtuple("Answer", "status headers body sent")  # status 0: no answer


class Lock:
    def __init__(self, nodes, token, key, ttl):
        self.nodes, self.token, self.key, self.ttl = nodes, token, key, ttl
        self.turn, self.over = 0, threading.Event()
        self.session = self.renewed = self.fence = None

    @contextmanager
    def held(self, value):
        """Waits for the lock, and releases it after the block. Once for each Lock."""
        opened = self._insist("POST", f"/sessions?ttl={self.ttl}s", 201)
        self.session, self.renewed = json.loads(opened.body)["session"], opened.sent
        threading.Thread(target=self._renew, daemon=True).start()
        try:
            self.fence = self._take(value)
            yield self
        finally:
            self.over.set()
            with suppress(Refused):  # if no node takes it, the session ends by itself
                any(self._call("DELETE", f"/sessions?session={self.session}").status == 204 for _ in self.nodes)

    def left(self):
        """The seconds for which the lock is certainly still ours. A tenth of the ttl is kept in hand."""
        return 0 if self.over.is_set() else self.renewed + 0.9 * self.ttl - time.monotonic()

    def put(self, key, value):
        """Writes only while the lock is ours. After False, stop: the lock is lost, or the outcome is unknown."""
        batch = json.dumps({"conditions": [{"key": self.key, "revision": self.fence}],
                            "operations": [{"op": "put", "key": key, "value": value}]}).encode()
        while (left := self.left()) > 0:
            status = self._call("POST", "/batch", batch, {"Content-Type": "application/json"}, wait=left).status
            if status == 200:
                return True
            if status not in (429, 503):  # which have no effect; another attempt might arrive after later writes
                self.over.set()
        return False

    def _take(self, value):
        path = "/keys/" + quote(self.key, safe="")
        wait = min(self.ttl, 25)  # proxies cut off longer requests
        while True:
            answer = self._call("PUT", f"{path}?session={self.session}&wait={wait}s", value.encode(),
                                {"If-None-Match": "*"}, wait=wait)
            if answer.status != 201:  # an attempt whose answer was lost may have got it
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
        """A session can outlive its lock: after a restore, or when the key is deleted or overwritten."""
        answer = self._call("GET", "/keys/" + quote(self.key, safe=""))
        if answer.status == 404 or answer.status == 200 and answer.headers["ETag"] != f'"{self.fence}"':
            raise Refused("the lock was lost")
        return answer.status == 200

    def _insist(self, method, path, *wanted):
        while (answer := self._call(method, path)).status not in wanted:
            pass
        return answer

    def _call(self, method, path, body=None, headers=(), wait=0):
        """One attempt. If its node does not serve, the next goes to another."""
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


# ---- A program that uses both


def work(lock):
    """Until Enter is pressed."""
    enter = threading.Thread(target=os.read, args=(0, 1), daemon=True)
    enter.start()
    first = last = int(time.time() * 1000)
    if lock.put(lock.key + "/state", f"begun by {lock.fence}"):
        print("holding", lock.fence, flush=True)
    while enter.is_alive() and lock.left() > 0.1:  # begin no step that might outlast the lock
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
