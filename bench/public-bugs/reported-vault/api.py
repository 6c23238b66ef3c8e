import json
import logging

from fastapi import Body, Depends, FastAPI, Form, HTTPException, Query, UploadFile
from fastapi.responses import JSONResponse
from redis import Redis, RedisError
from sqlalchemy import func
from sqlalchemy.orm.exc import StaleDataError

import tasks
from auth import current_user, get_db, router
from models import FIXED, Audit, Base, Document, Link, Scan, engine, now

Base.metadata.create_all(engine)
app = FastAPI()
app.include_router(router)
app.add_exception_handler(StaleDataError, lambda *_: JSONResponse({"detail": "The document has changed"}, 409))
redis = Redis("cache", socket_timeout=0.5, socket_connect_timeout=0.5)
FIELDS = ("title", "size", "version", "updated_at")


def cache(command, *args):
    try:
        return getattr(redis, command)(*args)
    except RedisError as error:
        logging.warning("Cache unavailable: %s", error)


def invalidate(links):
    if links and not FIXED:
        cache("delete", *(f"link:{link.id}" for link in links))


def found(row):
    if not row:
        raise HTTPException(404)
    return row


def documents(db, user):
    return db.query(Document).filter_by(user_id=user.id, deleted_at=None)


def used_bytes(db, user):
    return documents(db, user).with_entities(func.coalesce(func.sum(Document.size), 0)).scalar()


def own_document(id: str, user=Depends(current_user), db=Depends(get_db)):
    return found(documents(db, user).filter_by(id=id).first())


def own(model):
    def load(id: str, user=Depends(current_user), db=Depends(get_db)):
        return found(db.query(model).join(Document).filter(model.id == id, Document.user_id == user.id).first())
    return Depends(load)


def commit(db, document, action):
    db.flush()
    db.add(Audit(user_id=document.user_id, action=action, subject=document.id))
    db.commit()


@app.get("/me")
def me(user=Depends(current_user), db=Depends(get_db)):
    return {**user.pick("email", "quota_bytes", "pages_billed"), "used_bytes": used_bytes(db, user)}


@app.get("/documents")
def index(page: int = Query(1, ge=1), user=Depends(current_user), db=Depends(get_db)):
    rows = documents(db, user).order_by(Document.created_at.desc()).offset(20 * (page - 1)).limit(20)
    return {"page": page, "items": [row.pick(*FIELDS) for row in rows]}


@app.post("/documents", status_code=201)
def upload(file: UploadFile, title: str = Form(), user=Depends(current_user), db=Depends(get_db)):
    content = file.file.read(user.quota_bytes + 1)
    if FIXED:
        db.refresh(user, with_for_update={"key_share": True})
    if used_bytes(db, user) + len(content) > user.quota_bytes:
        raise HTTPException(413, "Storage quota exceeded")
    db.add(document := Document(user_id=user.id, title=title, size=len(content), content=content))
    commit(db, document, "upload")
    return document.pick(*FIELDS)


@app.patch("/documents/{id}")
def rename(title: str = Body(), version: int = Body(), document=Depends(own_document), db=Depends(get_db)):
    if version != document.version:
        raise StaleDataError()
    document.title = title
    commit(db, document, "rename")
    invalidate(document.links)
    return document.pick(*FIELDS)


@app.delete("/documents/{id}", status_code=204)
def trash(document=Depends(own_document), db=Depends(get_db)):
    document.deleted_at = now()
    commit(db, document, "trash")
    invalidate(document.links)


@app.post("/documents/{id}/links", status_code=201)
def share(document=Depends(own_document), db=Depends(get_db)):
    db.add(link := Link(document_id=document.id))
    commit(db, document, "share")
    return link.pick("document_id")


@app.delete("/links/{id}", status_code=204)
def revoke(link=own(Link), db=Depends(get_db)):
    if db.query(Link).filter_by(id=link.id, revoked_at=None).update({"revoked_at": now()}):
        commit(db, link.document, "revoke")
    invalidate([link])


@app.get("/shared/{id}")
def shared(id: str, db=Depends(get_db)):
    def load():
        return found(db.query(Document).join(Link).filter(
            Link.id == id, Link.revoked_at.is_(None), Document.deleted_at.is_(None)).first())

    # A versioned key needs no invalidation, and the content is still read from the cache.
    document = load() if FIXED else None
    key = f"link:{id}:{document.version}" if FIXED else f"link:{id}"
    if hit := cache("get", key):
        return json.loads(hit)
    document = document or load()
    page = {"title": document.title, "preview": document.content[:200].decode(errors="replace")}
    cache("setex", key, 600, json.dumps(page))
    return page


@app.post("/documents/{id}/scans", status_code=202)
def start_scan(document=Depends(own_document), db=Depends(get_db)):
    db.add(scan := Scan(document_id=document.id))
    commit(db, document, "scan")
    tasks.enqueue(scan.id)
    return scan.pick("status")


@app.get("/scans/{id}")
def show_scan(scan=own(Scan)):
    return scan.pick("status", "text")


@app.post("/scans/{id}/cancel")
def cancel_scan(scan=own(Scan), db=Depends(get_db)):
    if not tasks.transition(db, scan.id, Scan.status.in_(tasks.ACTIVE), status="cancelled"):
        raise HTTPException(409, "The scan has finished")
    commit(db, scan.document, "cancel_scan")
    return {"id": scan.id, "status": "cancelled"}
