import logging
from datetime import timedelta

import requests
from redis import Redis, RedisError
from rq import Queue

from models import FIXED, Document, RefreshToken, Scan, Session, User, now

ACTIVE = ("queued", "running")
queue = Queue(connection=Redis("queue", socket_timeout=2, socket_connect_timeout=2))


def enqueue(scan_id):
    try:
        queue.enqueue(run_scan, scan_id, result_ttl=0, failure_ttl=60)
    except RedisError:
        logging.exception("Scan %s is left to the sweep", scan_id)


def transition(db, scan_id, condition, **values):
    return db.query(Scan).filter(Scan.id == scan_id, condition).update(values, synchronize_session=False)


def run_scan(scan_id):
    with Session.begin() as db:
        if not transition(db, scan_id, Scan.status.in_(ACTIVE), status="running"):
            return
        document = db.get(Scan, scan_id).document
        content = document.content
    response = requests.post("http://ocr:8000/recognize", data=content, timeout=4)
    response.raise_for_status()
    result = response.json()
    with Session.begin() as db:
        condition = Scan.status == "running" if FIXED else Scan.status != "completed"
        if transition(db, scan_id, condition, status="completed", text=result["text"].replace("\0", "")):
            db.query(User).filter_by(id=document.user_id).update({"pages_billed": User.pages_billed + result["pages"]})


def sweep():
    with Session.begin() as db:
        db.query(RefreshToken).filter(RefreshToken.expires_at < now()).delete()
        db.query(Document).filter(Document.deleted_at < now() - timedelta(days=30)).delete()
        stale = db.query(Scan).filter(Scan.status.in_(ACTIVE), Scan.updated_at < now() - timedelta(seconds=5)) \
            .with_for_update(skip_locked=True).all()
        for scan in stale:
            scan.updated_at = now()
    for scan in stale:
        enqueue(scan.id)
