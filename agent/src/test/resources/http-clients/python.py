"""Sends the requests of ScriptClient with the requests library."""
import sys

import requests

session = requests.Session()
for method, url, body, header, value in map(str.split, sys.stdin):
    try:
        with session.request(method, url, data=None if body == "-" else body, headers={header: value}, stream=True) as response:
            for line in response.iter_lines():
                print(line.decode(), flush=True)
            print("status", response.status_code, flush=True)
    except requests.RequestException:
        print("status 0", flush=True)
