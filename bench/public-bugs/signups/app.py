"""A form posts an address, and a job stores it. Old: Celery acknowledges the job before it runs, which is its default. New: afterwards."""
import json, os, signal, threading, time, uuid
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qs

import pymysql
from celery import Celery

celery = Celery('app', broker='amqp://app:trial@rabbitmq//')
celery.conf.update(task_acks_late=os.environ['V'] == 'new', worker_enable_remote_control=False, broker_transport_options={'confirm_publish': True})


@celery.task(name='store', autoretry_for=(pymysql.Error,), max_retries=None, default_retry_delay=2)
def store(key, address):
    time.sleep(0.5)
    with pymysql.connect(host='mysql', user='app', password='trial', database='app', autocommit=True, ssl={'check_hostname': False},
                         connect_timeout=2, read_timeout=2, write_timeout=2) as db:
        db.cursor().execute('insert ignore into members values (%s, %s)', (key, json.dumps({'contact': {'mail': address.upper()}})))
    time.sleep(0.5)  # sends the welcome mail


class Form(BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()

    def do_POST(self):
        address = parse_qs(self.rfile.read(int(self.headers['content-length'])).decode())['mail'][0]
        try:
            store.delay(str(uuid.uuid4()), address)
            self.send_response(302)
            self.send_header('location', '/welcome')
        except Exception:
            self.send_response(503)
        self.end_headers()

    def log_message(self, *_): pass


if __name__ == '__main__':
    server = ThreadingHTTPServer(('', 8000), Form)
    server.daemon_threads = False
    signal.signal(signal.SIGTERM, lambda *_: threading.Thread(target=server.shutdown).start())
    server.serve_forever()
    server.server_close()
