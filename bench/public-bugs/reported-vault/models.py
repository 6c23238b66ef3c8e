import os
from datetime import datetime
from uuid import uuid4

from sqlalchemy import Column, DateTime, ForeignKey, Integer, LargeBinary, String, Text, create_engine
from sqlalchemy.orm import declarative_base, deferred, relationship, sessionmaker

FIXED = os.environ["V"] == "new"
now = datetime.utcnow
engine = create_engine(os.environ["DATABASE_URL"], pool_pre_ping=True, pool_size=10, max_overflow=30,
                       connect_args={"connect_timeout": 3, "client_encoding": "utf8"})
Session = sessionmaker(engine, expire_on_commit=False)


class Row:
    id = Column(String, primary_key=True, default=lambda: str(uuid4()))
    created_at = Column(DateTime, nullable=False, default=now)
    updated_at = Column(DateTime, nullable=False, default=now, onupdate=now)

    def pick(self, *names):
        return {name: getattr(self, name) for name in ("id", *names)}


Base = declarative_base(cls=Row)


class User(Base):
    __tablename__ = "users"
    email = Column(String, nullable=False, unique=True)
    password_hash = Column(String, nullable=False)
    quota_bytes = Column(Integer, nullable=False, default=100_000)
    pages_billed = Column(Integer, nullable=False, default=0)


class RefreshToken(Base):
    __tablename__ = "refresh_tokens"
    user_id = Column(ForeignKey("users.id"), nullable=False)
    digest = Column(String, nullable=False, unique=True)
    expires_at = Column(DateTime, nullable=False)
    revoked_at = Column(DateTime)


class Document(Base):
    __tablename__ = "documents"
    user_id = Column(ForeignKey("users.id"), nullable=False, index=True)
    title = Column(String, nullable=False)
    size = Column(Integer, nullable=False)
    content = deferred(Column(LargeBinary, nullable=False))
    deleted_at = Column(DateTime)
    version = Column(Integer, nullable=False)
    links = relationship("Link", back_populates="document")
    __mapper_args__ = {"version_id_col": version}


class Link(Base):
    __tablename__ = "links"
    document_id = Column(ForeignKey("documents.id", ondelete="CASCADE"), nullable=False, index=True)
    revoked_at = Column(DateTime)
    document = relationship(Document, back_populates="links")


class Scan(Base):
    __tablename__ = "scans"
    document_id = Column(ForeignKey("documents.id", ondelete="CASCADE"), nullable=False)
    status = Column(String, nullable=False, default="queued")
    text = Column(Text)
    document = relationship(Document)


class Audit(Base):
    __tablename__ = "audits"
    user_id = Column(ForeignKey("users.id"), nullable=False)
    action = Column(String, nullable=False)
    subject = Column(String, nullable=False)
