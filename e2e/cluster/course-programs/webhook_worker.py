"""A worker of the calculator course, as a student writes it: Flask, one task at a time, polls nothing.

usage: webhook_worker.py MASTER_URL [--port N] [--host HOST] [--as HOST] [--seconds S] [--bind HOST] [--hold]
"""
import argparse
import ast
import logging
import operator
import signal
import threading
import time

import requests
from flask import Flask, jsonify, request
from werkzeug.serving import make_server

parser = argparse.ArgumentParser()
parser.add_argument("master")
parser.add_argument("--port", type=int, default=0)
parser.add_argument("--bind", default="127.0.0.1")
parser.add_argument("--as", dest="name", default="localhost", help="the host in the webhook's URL")
parser.add_argument("--seconds", type=float, default=7.0)
parser.add_argument("--hold", action="store_true", help="finish a task on SIGUSR1 instead of after --seconds")
options = parser.parse_args()
released = threading.Semaphore(0)
if options.hold:
    signal.signal(signal.SIGUSR1, lambda *_: released.release())

logging.getLogger("werkzeug").setLevel(logging.ERROR)
app = Flask(__name__)
me = {"id": None, "state": "idle"}
OPERATORS = {
    ast.Add: operator.add,
    ast.Sub: operator.sub,
    ast.Mult: operator.mul,
    ast.Div: operator.truediv,
    ast.Pow: operator.pow,
    ast.USub: operator.neg,
    ast.UAdd: operator.pos,
}


def compute(node):
    """The value of an expression: numbers and operators only, never eval."""
    if isinstance(node, ast.Constant) and isinstance(node.value, (int, float)):
        return float(node.value)
    if isinstance(node, ast.UnaryOp):
        return OPERATORS[type(node.op)](compute(node.operand))
    if isinstance(node, ast.BinOp):
        return OPERATORS[type(node.op)](compute(node.left), compute(node.right))
    raise ValueError("not an expression")


@app.get("/health")
def health():
    return jsonify({"status": "healthy", "state": me["state"], "id": me["id"]})


@app.get("/status/<slave_id>")
def status(slave_id):
    if slave_id != me["id"]:
        return jsonify({"error": "wrong id"}), 400
    return jsonify({"id": me["id"], "status": me["state"]})


@app.post("/register-slave-api/<slave_id>")
def take_id(slave_id):
    me["id"] = slave_id
    return jsonify({"message": "registered"})


@app.post("/receive-task")
def receive():
    if me["state"] == "busy":
        return jsonify({"error": "busy"}), 503
    me["state"] = "busy"
    task = request.get_json()
    threading.Thread(target=work, args=(task,), daemon=True).start()
    return jsonify({"message": "accepted"})


def work(task):
    print(f"working on {task['id']}: {sorted(task)} {task['payload']}", flush=True)
    if options.hold:
        released.acquire()
    else:
        time.sleep(options.seconds)
    try:
        result = f"{compute(ast.parse(task['payload'], mode='eval').body):.15g}"
    except Exception as error:
        result = f"Error: {error}"
    while True:
        try:
            answer = requests.post(f"{options.master}/complete-task/{task['id']}", json={"result": result})
            break
        except requests.ConnectionError:
            time.sleep(0.5)
    print(f"reported {task['id']}: {answer.status_code}", flush=True)
    me["state"] = "idle"


server = make_server(options.bind, options.port, app, threaded=True)
threading.Thread(target=server.serve_forever, daemon=True).start()
url = f"http://{options.name}:{server.server_port}"
answer = requests.post(f"{options.master}/register-slave", json={"webhook_url": url})
print(f"registered {answer.status_code} {answer.text.strip()}", flush=True)
print(f"ready at {url}", flush=True)
while True:
    time.sleep(0.1)  # Python runs signal handlers only when the main thread wakes up.
