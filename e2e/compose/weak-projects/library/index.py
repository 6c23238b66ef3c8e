"""Reads the list of poems all the time, and at once again when that fails. It looks up where they are only once."""
import socket
import time

import requests


def address_of(name):
    while True:
        try:
            return socket.gethostbyname(name)
        except OSError:
            time.sleep(0.5)


address = address_of("poems")
while True:
    try:
        requests.get(f"http://{address}:8000/list", timeout=1)
        time.sleep(0.25)
    except requests.RequestException:
        continue
