"""A carrier that never reads a request's body."""
import itertools
from flask import Flask
app, ids = Flask(__name__), itertools.count(5001)
app.post('/shipments', endpoint='ship')(lambda: ({'shipment': {'id': next(ids), 'status': 'created'}}, 201))
app.post('/addresses/verify', endpoint='verify')(lambda: {'request_id': next(ids), 'zone_id': 4})
