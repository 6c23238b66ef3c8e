import threading
import time

import requests


def visit(url):
    try:
        requests.get(url, timeout=60)
    except requests.RequestException:
        pass


while True:
    for url in ["http://desk:8000/novel", "http://catalogue:8000/list"]:
        threading.Thread(target=visit, args=[url]).start()
        time.sleep(0.15)
