"""SMTP sink. Appends accepted mail to /tmp/mail.jsonl and greylists the first attempt for @greylist.example."""
import email
import json
import os
import signal
import socketserver

greylisted = set()


class Session(socketserver.StreamRequestHandler):
    def reply(self, line):
        self.wfile.write(line.encode() + b"\r\n")

    def handle(self):
        try:
            self.converse()
        except ConnectionError:
            pass

    def converse(self):
        self.reply("220 mail ESMTP")
        for line in self.rfile:
            verb = line[:4].upper()
            if verb == b"QUIT":
                return self.reply("221 Bye")
            if verb == b"RCPT" and b"@greylist.example" in line and line not in greylisted:
                greylisted.add(line)
                self.reply("451 4.7.1 Try again later")
                continue
            if verb == b"DATA":
                self.reply("354 Go ahead")
                data = b""
                while (part := self.rfile.readline()) != b".\r\n":
                    if not part:
                        return
                    data += part
                message = email.message_from_bytes(data)
                with open("/tmp/mail.jsonl", "a") as log:
                    log.write(json.dumps({h.lower(): message[h] for h in ("To", "Subject", "Message-ID")}) + "\n")
            self.reply("250 OK")


# PID 1 has no default SIGTERM handler.
signal.signal(signal.SIGTERM, lambda *_: os._exit(0))
socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer(("", 2525), Session).serve_forever()
