import hmac
from contextlib import suppress
from datetime import date

from flask import Flask, abort, jsonify, request
from redis import RedisError
from sqlalchemy import func
from sqlalchemy.dialects.postgresql import insert
from sqlalchemy.exc import IntegrityError

from models import FIXED, CartItem, Customer, Order, OrderEvent, Product, Session, Slot, Voucher, WebhookEvent, migrate
from tasks import enqueue_charge, redis

app = Flask(__name__)
migrate()


def find(db, model, id, lock=False):
    return db.get(model, id, with_for_update={'key_share': True} if lock else None) or abort(404)


def positive(name):
    value = request.json.get(name)
    return value if type(value) is int and value > 0 else abort(400, f'{name} must be a positive integer')


def track(event):
    with suppress(RedisError):
        redis.hincrby(f'analytics:{date.today()}', event)


def add_points(db, customer_id, points):
    db.query(Customer).filter_by(id=customer_id).update({'points': Customer.points + points}, False)


def release_slot(db, slot_id):
    db.query(Slot).filter_by(id=slot_id).update({'booked': Slot.booked - 1}, False)


@app.get('/slots')
def slots():
    with Session() as db:
        return jsonify([slot.json() for slot in db.query(Slot).filter(Slot.booked < Slot.capacity).order_by(Slot.day)])


@app.post('/customers')
def sign_up():
    customer = Customer(email=request.json.get('email') or abort(400, 'email is required'))
    try:
        with Session.begin() as db:
            db.add(customer)
    except IntegrityError:
        abort(409, 'email is already registered')
    track('sign_up')
    return customer.json(), 201


@app.get('/customers/<int:id>')
def show_customer(id):
    with Session() as db:
        return {**find(db, Customer, id).json(), 'vouchers': [v.json() for v in db.query(Voucher).filter_by(customer_id=id)]}


@app.put('/customers/<int:id>/cart/<sku>')
def set_cart_item(id, sku):
    quantity = positive('quantity')
    with Session.begin() as db:
        find(db, Customer, id, lock=True)
        db.query(Product).filter_by(sku=sku).first() or abort(404)
        db.execute(insert(CartItem).values(customer_id=id, sku=sku, quantity=quantity).on_conflict_do_update(
            index_elements=['customer_id', 'sku'], set_={'quantity': quantity, 'updated_at': func.now()}))
    track('cart_updated')
    return {'sku': sku, 'quantity': quantity}


@app.put('/customers/<int:id>/slot')
def reserve_slot(id):
    slot_id = positive('slot_id')
    with Session.begin() as db:
        customer = find(db, Customer, id, lock=True)
        if customer.slot_id != slot_id:
            db.query(Slot).filter(Slot.id.in_([slot_id, customer.slot_id])).order_by(Slot.id).with_for_update(key_share=True).all()
            if not db.query(Slot).filter(Slot.id == slot_id, Slot.booked < Slot.capacity).update({'booked': Slot.booked + 1}, False):
                abort(409, 'the slot is not available')
            if customer.slot_id:
                release_slot(db, customer.slot_id)
            customer.slot_id = slot_id
    return customer.json()


@app.post('/customers/<int:id>/checkout')
def checkout(id):
    with Session.begin() as db:
        customer = find(db, Customer, id, lock=True)
        items = db.query(CartItem, Product.cents).join(Product).filter(CartItem.customer_id == id).all()
        if not items or not customer.slot_id:
            abort(409, 'fill the cart and reserve a slot first')
        order = Order(customer_id=id, slot_id=customer.slot_id, lines={item.sku: item.quantity for item, _ in items},
                      cents=sum(item.quantity * cents for item, cents in items))
        db.add(order)
        db.flush()
        if not FIXED:
            enqueue_charge(order.id)
        db.query(CartItem).filter_by(customer_id=id).delete(False)
        db.add(OrderEvent(order_id=order.id, name='placed'))
        customer.slot_id = None
    if FIXED:
        with suppress(RedisError):
            enqueue_charge(order.id)
    track('checkout')
    return order.json(), 201


@app.post('/webhooks/payments')
def payment_webhook():
    signature = hmac.new(b'whsec_trial', request.get_data(), 'sha256').hexdigest()
    if not hmac.compare_digest(signature.encode(), request.headers.get('X-Signature', '').encode()):
        abort(401)
    event = request.json
    with Session.begin() as db:
        if FIXED and not db.execute(insert(WebhookEvent).values(event_id=event['id']).on_conflict_do_nothing()).rowcount:
            return {'received': True}
        order = find(db, Order, event['data']['order_id'], lock=True)
        if order.status == 'pending':
            order.status = 'paid'
            db.add(OrderEvent(order_id=order.id, name='paid'))
        add_points(db, order.customer_id, order.cents // 10)
    return {'received': True}


@app.post('/customers/<int:id>/vouchers')
def redeem_points(id):
    points = positive('points')
    key = f"{id}:{request.headers.get('Idempotency-Key') or abort(400, 'Idempotency-Key is required')}"
    with Session.begin() as db:
        customer = find(db, Customer, id, lock=FIXED)
        voucher = db.query(Voucher).filter_by(request_key=key).first()
        if voucher is None:
            if customer.points < points:
                abort(409, 'not enough points')
            customer.points -= points
            voucher = Voucher(customer_id=id, cents=points, request_key=key)
            db.add(voucher)
    return voucher.json(), 201


@app.get('/orders/<int:id>')
def show_order(id):
    with Session() as db:
        return find(db, Order, id).json()


@app.post('/orders/<int:id>/dispatch')
def dispatch(id):
    with Session.begin() as db:
        if not db.query(Order).filter_by(id=id, status='paid').update({'status': 'dispatched'}, False):
            abort(409, 'only a paid order can be dispatched')
        db.add(OrderEvent(order_id=id, name='dispatched'))
    return {'id': id, 'status': 'dispatched'}


@app.post('/orders/<int:id>/cancel')
def cancel(id):
    with Session.begin() as db:
        order = find(db, Order, id, lock=FIXED)
        if order.status != 'paid':
            abort(409, f'the order is {order.status}')
        order.status = 'cancelled'
        db.add_all([Voucher(customer_id=order.customer_id, cents=order.cents), OrderEvent(order_id=id, name='cancelled')])
        add_points(db, order.customer_id, -(order.cents // 10))
        release_slot(db, order.slot_id)
    return order.json()
