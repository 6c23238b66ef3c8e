import hashlib
import hmac
import os
import secrets
from datetime import timedelta

import jwt
from fastapi import APIRouter, Body, Depends, HTTPException
from fastapi.security import OAuth2PasswordBearer, OAuth2PasswordRequestForm
from sqlalchemy.exc import IntegrityError

from models import FIXED, RefreshToken, Session, User, now

router = APIRouter(prefix="/auth")
SECRET = os.environ["JWT_SECRET"]


def get_db():
    with Session() as db:
        yield db


def current_user(token=Depends(OAuth2PasswordBearer("/auth/token")), db=Depends(get_db)):
    try:
        return db.get(User, jwt.decode(token, SECRET, ["HS256"])["sub"])
    except jwt.InvalidTokenError:
        raise HTTPException(401)


def hash_password(password, salt):
    return salt + "$" + hashlib.scrypt(password.encode(), salt=salt.encode(), n=2048, r=8, p=1).hex()


def digest(token):
    return hashlib.sha256(token.encode()).hexdigest()


def issue(db, user_id):
    token = secrets.token_urlsafe(32)
    db.add(RefreshToken(user_id=user_id, digest=digest(token), expires_at=now() + timedelta(days=30)))
    db.commit()
    access = jwt.encode({"sub": user_id, "exp": now() + timedelta(minutes=30)}, SECRET)
    return {"access_token": access, "refresh_token": token, "token_type": "bearer"}


@router.post("/register", status_code=201)
def register(email: str = Body(), password: str = Body(min_length=8), db=Depends(get_db)):
    db.add(user := User(email=email.lower(), password_hash=hash_password(password, secrets.token_hex(8))))
    try:
        db.commit()
    except IntegrityError:
        raise HTTPException(409, "Already registered")
    return user.pick("email")


@router.post("/token")
def login(form: OAuth2PasswordRequestForm = Depends(), db=Depends(get_db)):
    user = db.query(User).filter_by(email=form.username.lower()).first()
    if not user or not hmac.compare_digest(user.password_hash, hash_password(form.password, user.password_hash.split("$")[0])):
        raise HTTPException(401)
    return issue(db, user.id)


@router.post("/refresh")
def refresh(refresh_token: str = Body(embed=True), db=Depends(get_db)):
    query = db.query(RefreshToken).filter_by(digest=digest(refresh_token))
    token = (query.with_for_update() if FIXED else query).first()
    if not token or token.revoked_at or token.expires_at < now():
        raise HTTPException(401)
    token.revoked_at = now()
    return issue(db, token.user_id)


@router.post("/logout", status_code=204)
def logout(refresh_token: str = Body(embed=True), db=Depends(get_db)):
    if not db.query(RefreshToken).filter_by(digest=digest(refresh_token), revoked_at=None).update({"revoked_at": now()}):
        raise HTTPException(401)
    db.commit()
