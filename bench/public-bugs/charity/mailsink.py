"""Mock mail provider: SMTP on 2525, the mailbox as JSON on 8000. Keeps one message per Message-ID."""
import asyncore
import email
import json
import smtpd
import sqlite3
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

db = sqlite3.connect("/tmp/mail.db", isolation_level=None, check_same_thread=False)
db.row_factory = sqlite3.Row
db.execute("create table if not exists messages (id text primary key, recipient text, subject text)")


class Smtp(smtpd.SMTPServer):
    def process_message(self, peer, sender, recipients, data, **_):
        message = email.message_from_bytes(data)
        row = (message["Message-ID"], recipients[0], message["Subject"])
        db.execute("insert or ignore into messages values (?, ?, ?)", row)


class Mailbox(BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(json.dumps([dict(row) for row in db.execute("select * from messages")]).encode())


Smtp(("0.0.0.0", 2525), None)
threading.Thread(target=ThreadingHTTPServer(("", 8000), Mailbox).serve_forever, daemon=True).start()
asyncore.loop()
