import os
from datetime import date, timedelta

from sqlalchemy import JSON, Column, Date, DateTime, ForeignKey, Integer, Text, UniqueConstraint, create_engine, func
from sqlalchemy.dialects.postgresql import insert
from sqlalchemy.orm import declarative_base, sessionmaker

FIXED = os.environ['V'] == 'new'
engine = create_engine(os.environ['DATABASE_URL'].replace('postgres:', 'postgresql:'), pool_size=8, pool_pre_ping=True)
Session = sessionmaker(engine, expire_on_commit=False)
Base = declarative_base()


class Record(Base):
    __abstract__ = True
    id = Column(Integer, primary_key=True)
    updated_at = Column(DateTime(timezone=True), server_default=func.now(), onupdate=func.now())

    def json(self):
        return {c.name: getattr(self, c.name) for c in self.__table__.columns if c.name != 'updated_at'}


class Product(Record):
    __tablename__ = 'products'
    sku = Column(Text, nullable=False, unique=True)
    cents = Column(Integer, nullable=False)


class Slot(Record):
    __tablename__ = 'slots'
    day = Column(Date, nullable=False, unique=True)
    capacity = Column(Integer, nullable=False)
    booked = Column(Integer, nullable=False, server_default='0')


class Customer(Record):
    __tablename__ = 'customers'
    email = Column(Text, nullable=False, unique=True)
    points = Column(Integer, nullable=False, default=0)
    slot_id = Column(ForeignKey('slots.id'))


class CartItem(Record):
    __tablename__ = 'cart_items'
    __table_args__ = (UniqueConstraint('customer_id', 'sku'),)
    customer_id = Column(ForeignKey('customers.id'), nullable=False)
    sku = Column(ForeignKey('products.sku'), nullable=False)
    quantity = Column(Integer, nullable=False)


class Order(Record):
    __tablename__ = 'orders'
    customer_id = Column(ForeignKey('customers.id'), nullable=False)
    slot_id = Column(ForeignKey('slots.id'), nullable=False)
    lines = Column(JSON, nullable=False)
    cents = Column(Integer, nullable=False)
    status = Column(Text, nullable=False, default='pending')
    charge_id = Column(Text)


class OrderEvent(Record):
    __tablename__ = 'order_events'
    order_id = Column(ForeignKey('orders.id'), nullable=False)
    name = Column(Text, nullable=False)


class Voucher(Record):
    __tablename__ = 'vouchers'
    customer_id = Column(ForeignKey('customers.id'), nullable=False)
    cents = Column(Integer, nullable=False)
    request_key = Column(Text, unique=True)


class WebhookEvent(Record):
    __tablename__ = 'webhook_events'
    event_id = Column(Text, nullable=False, unique=True)


def migrate():
    with engine.begin() as db:
        Base.metadata.create_all(db)
        products = [{'sku': 'apples', 'cents': 300}, {'sku': 'coffee', 'cents': 1200}]
        slots = [{'day': date.today() + timedelta(days), 'capacity': 200} for days in range(1, 15)]
        db.execute(insert(Product).values(products).on_conflict_do_nothing())
        db.execute(insert(Slot).values(slots).on_conflict_do_nothing())
