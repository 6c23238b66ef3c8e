"""Gives up after a second, and lets more and more time pass before it tries again."""
import random
import time

import requests

pause = 0.25
while True:
    try:
        requests.get("http://poems:8000/fog", timeout=1)
        pause = 0.25
    except requests.RequestException:
        pause = min(2, pause * 2) * random.uniform(0.8, 1.2)
    time.sleep(pause)
