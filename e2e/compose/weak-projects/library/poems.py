from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


class Poems(BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b"The fog comes on little cat feet.")


ThreadingHTTPServer(("", 8000), Poems).serve_forever()
