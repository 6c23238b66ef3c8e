"""Lends books. It has one connection to them, and waits for an answer as long as it takes."""
import threading

import psycopg2
from flask import Flask

app = Flask(__name__)
turn = threading.Lock()
books = None


@app.get("/novel")
def novel():
    global books
    with turn:
        if books is None:
            books = psycopg2.connect(host="books", user="library", dbname="postgres")
            books.autocommit = True
        with books.cursor() as cursor:
            cursor.execute("SELECT title FROM books")
            return cursor.fetchone()[0]


@app.get("/open")
def is_open():
    return "yes"
