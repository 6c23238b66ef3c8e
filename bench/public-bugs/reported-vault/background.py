import logging
import sys
import time
from pathlib import Path

from redis import Redis
from rq import Worker

import tasks

Path("/tmp/ready").touch()
if sys.argv[1] == "work":
    Worker(["default"], connection=Redis("queue")).work()
else:
    while True:
        try:
            tasks.sweep()
        except Exception:
            logging.exception("Sweep failed")
        time.sleep(2)
