"""A mock payment provider: idempotent refunds up to the charge, each followed by a webhook with retries."""
import json
import os
import time
from threading import Lock, Thread
from urllib.request import Request, urlopen
from uuid import uuid4

from flask import Flask, abort, request

app = Flask(__name__)
refunds, lock = {}, Lock()


def notify(refund):
    event = json.dumps({'id': uuid4().hex, 'type': 'charge.refunded', 'data': refund}).encode()
    for attempt in range(7):
        time.sleep(0.5 * 2**attempt)
        try:
            return urlopen(Request(os.environ['WEBHOOK_URL'], event, {'Content-Type': 'application/json'}), timeout=10).close()
        except OSError as error:
            app.logger.warning('webhook failed: %s', error)


@app.post('/refunds')
def create():
    key, body = request.headers['Idempotency-Key'], request.json
    with lock:
        if key not in refunds:
            if sum(each['amount'] for each in [body, *refunds.values()] if each['booking'] == body['booking']) > body['charged']:
                abort(422)
            refunds[key] = {**body, 'id': uuid4().hex}
            Thread(target=notify, args=[refunds[key]], daemon=True).start()
    return refunds[key]
