"""Runs on Gunicorn's synchronous workers. Without TIMEOUT, only Gunicorn's kill ends a call that hangs."""
import os

import requests
from flask import Flask

app = Flask(__name__)
timeout = float(os.environ.get("TIMEOUT", 0)) or None


@app.get("/poem")
def poem():
    try:
        return requests.get("http://poems:8000/loan", timeout=timeout).content
    except SystemExit:
        # Newer releases of Gunicorn send this themselves when they kill a worker.
        return "Internal Server Error", 500
