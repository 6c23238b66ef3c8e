import os
from contextlib import closing, contextmanager

import psycopg2
import redis

calendar = redis.Redis(host="redis", socket_connect_timeout=2, decode_responses=True)


@contextmanager
def session():
    with closing(psycopg2.connect(os.environ["DATABASE_URL"], connect_timeout=3)) as connection:
        with connection, connection.cursor() as cursor:
            yield cursor
