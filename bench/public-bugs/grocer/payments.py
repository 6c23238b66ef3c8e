"""Payment provider mock. Charges are idempotent by key and webhooks are delivered at least once."""
import hmac
import json
import sqlite3
import threading
import time
from contextlib import closing, suppress

import requests
from flask import Flask, jsonify, request

app = Flask(__name__)


def sql(statement, *values):
    with closing(sqlite3.connect('/tmp/payments.db', isolation_level=None)) as db:
        db.row_factory = sqlite3.Row
        return [dict(row) for row in db.execute(statement, values)]


@app.post('/v1/charges')
def create_charge():
    key = request.headers['Idempotency-Key']
    sql("insert or ignore into charges values ('ch_' || hex(randomblob(8)), ?, ?, ?, 0)", key, request.json['order_id'], request.json['cents'])
    return sql('select id, order_id, cents from charges where key = ?', key)[0], 201


@app.get('/v1/charges')
def list_charges():
    return jsonify(sql('select id, order_id, cents from charges where order_id = ?', request.args['order_id']))


def deliver():
    while True:
        time.sleep(0.5)
        for charge in sql('select id, order_id, cents from charges where not delivered'):
            body = json.dumps({'id': f"evt_{charge['id'][3:]}", 'type': 'charge.succeeded', 'data': charge}).encode()
            headers = {'Content-Type': 'application/json', 'X-Signature': hmac.new(b'whsec_trial', body, 'sha256').hexdigest()}
            with suppress(requests.RequestException, sqlite3.OperationalError):
                requests.post('http://api:8000/webhooks/payments', body, headers=headers, timeout=5).raise_for_status()
                sql('update charges set delivered = 1 where id = ?', charge['id'])


sql('create table if not exists charges (id text primary key, key text unique, order_id int, cents int, delivered int)')
threading.Thread(target=deliver, daemon=True).start()
