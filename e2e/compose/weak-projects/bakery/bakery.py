import json
import os
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import redis
from celery import Celery

SETTINGS = os.environ['SETTINGS']
app = Celery('bakery', broker='amqp://app:test@rabbitmq//')
app.conf.task_acks_late = SETTINGS != 'default'
shelf = redis.Redis('shelf', socket_timeout=3)


@app.task(name='bake')
def bake(note):
    # A kill before the write can lose the task, and one after it can repeat the task.
    time.sleep(0.25)
    if SETTINGS == 'idempotent':
        shelf.sadd('loaves', note)
    else:
        shelf.rpush('loaves', note)
    time.sleep(0.25)


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        bake.delay(json.loads(self.rfile.read(int(self.headers['content-length'])))['note'])
        self.send_response(202)
        self.send_header('content-length', '0')
        self.end_headers()


if __name__ == '__main__':
    ThreadingHTTPServer(('', 8000), Handler).serve_forever()
