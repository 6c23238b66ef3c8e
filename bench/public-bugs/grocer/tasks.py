"""Background jobs: `python -m tasks worker` runs them and `python -m tasks clock` does the periodic work."""
import logging
import sys
import time
from datetime import timedelta

import requests
from redis import Redis
from rq import Queue, Retry, Worker
from sqlalchemy import func

from models import FIXED, CartItem, Order, Session

redis = Redis('redis', socket_connect_timeout=2, socket_timeout=2)


def enqueue_charge(order_id):
    Queue(connection=redis).enqueue('tasks.charge', order_id, retry=Retry(max=10, interval=2), result_ttl=0)


def charge(order_id):
    with Session() as db:
        order = db.get(Order, order_id)
    if order is None or order.charge_id:
        return
    response = requests.post('http://payments:8000/v1/charges', json={'order_id': order.id, 'cents': order.cents},
                             headers={'Idempotency-Key': f'order-{order.id}'}, timeout=5)
    response.raise_for_status()
    with Session.begin() as db:
        db.query(Order).filter_by(id=order.id, charge_id=None).update({'charge_id': response.json()['id']})


def tick():
    with Session.begin() as db:
        db.query(CartItem).filter(CartItem.updated_at < func.now() - timedelta(days=30)).delete(False)
    if FIXED:
        with Session() as db:
            due = db.query(Order.id).filter(Order.charge_id.is_(None), Order.updated_at < func.now() - timedelta(seconds=3)).all()
        for order in due:
            enqueue_charge(order.id)


if __name__ == '__main__':
    if sys.argv[1] == 'worker':
        Worker(['default'], connection=Redis('redis')).work(with_scheduler=True)
    while sys.argv[1] == 'clock':
        time.sleep(3)
        try:
            tick()
        except Exception:
            logging.exception('tick failed')
