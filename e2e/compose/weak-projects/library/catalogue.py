"""Lists poems. What it read last it keeps on a shelf, and without the shelf it does not look elsewhere."""
import redis
import requests
from flask import Flask

app = Flask(__name__)
shelf = redis.Redis(host="shelf")


@app.get("/list")
def poems():
    known = shelf.get("poems")
    if known is None:
        known = requests.get("http://poems:8000/list", timeout=2).content
        shelf.set("poems", known, px=500)
    return known
