"""A hotel's front desk, with HTML forms and redirects. Statements autocommit outside `with g.db`."""
import json
import os
from contextlib import closing
from datetime import date
from urllib.request import Request, urlopen
from uuid import uuid4

import psycopg2
from flask import Flask, abort, g, redirect, render_template_string, request, session
from psycopg2.extras import NamedTupleCursor
from werkzeug.security import check_password_hash, generate_password_hash

FIXED = os.environ['V'] == 'new'
UNPAID = ('pending', 'failed')
TABLES = {
    'users': 'email text unique, password_hash text, last_login_at timestamptz, wallet int default 100000',
    'rooms': 'name text unique, rate int',
    'bookings': """user_id int references users, room_id int references rooms, arrival date, departure date, total int,
        status text default 'pending', wallet_paid int default 0, wallet_refunded bool default false,
        refund_locked_until timestamptz""",
    'wallet_entries': 'booking_id int references bookings, amount int',
    'refunds': 'booking_id int references bookings, amount int, provider_id text, form_token text unique',
    'webhook_events': 'event_id text unique',
}
app = Flask(__name__)
app.secret_key = 'trial'


def sql(statement, *values):
    if 'db' not in g:
        g.db = psycopg2.connect(os.environ['DATABASE_URL'], connect_timeout=5, cursor_factory=NamedTupleCursor)
        g.db.autocommit = True
    with closing(g.db.cursor()) as cursor:
        cursor.execute(statement, values)
        return cursor.fetchone() if cursor.description else None


@app.teardown_appcontext
def disconnect(_):
    if 'db' in g:
        g.db.close()


@app.before_request
def authenticate():
    if request.endpoint not in ('health', 'login', 'webhook'):
        g.user = sql('select * from users where id = %s', session.get('user'))
        if not g.user:
            return redirect('/login')


def page(text, forms):
    return render_template_string(
        """<!doctype html><title>Hotel</title><p>{{ text }}</p>{% for action, fields in forms.items() %}
        <form method="post" action="{{ action }}"><input type="hidden" name="token" value="{{ token }}">
        {% for name in fields %}<label>{{ name }} <input name="{{ name }}"></label>{% endfor %}
        <button>{{ action.split('/')[-1] }}</button></form>{% endfor %}""", text=text, forms=forms, token=uuid4().hex)


def load(id, lock=''):
    return sql(f'select * from bookings where id = %s and user_id = %s {lock}', id, g.user.id) or abort(404)


def update(id, changes, *values):
    sql(f'update bookings set {changes}, updated_at = now() where id = %s', *values, id)


def field(name, type=int):
    return request.form.get(name, type=type) or abort(400)


def credit(id, amount):
    if sql('update users set wallet = wallet + %s, updated_at = now() where id = %s returning wallet', amount, g.user.id).wallet < 0:
        abort(409)
    sql('insert into wallet_entries (booking_id, amount) values (%s, %s)', id, amount)


@app.get('/health')
def health():
    return {}


@app.route('/login', methods=['GET', 'POST'])
def login():
    if request.method != 'POST':
        return page('Log in', {'/login': ['email', 'password']})
    form = request.form or request.json
    user = sql('select * from users where email = %s', form['email'])
    if not user or not check_password_hash(user.password_hash, form['password']):
        abort(401)
    sql('update users set last_login_at = now() where id = %s', user.id)
    session['user'] = user.id
    return redirect('/', 303)


@app.get('/')
def home():
    return page(f'Wallet: {g.user.wallet}', {'/bookings': ['room', 'arrival', 'departure']})


@app.get('/bookings/<int:id>')
def show(id):
    refunded = sql('select coalesce(sum(amount), 0) as sum from refunds where booking_id = %s', id).sum
    forms = {f'{id}/wallet': ['amount'], f'{id}/refund': ['amount'], f'{id}/cancel': []}
    return page(f'Booking {id}: {load(id).status}, refunded {refunded}', forms)


# overlap: check, then insert. The fix checks again after the insert, and deletes the booking on a conflict.
@app.post('/bookings')
def book():
    room = sql('select * from rooms where id = %s', field('room')) or abort(404)
    arrival, departure = field('arrival', date.fromisoformat), field('departure', date.fromisoformat)
    if departure <= arrival:
        abort(400)

    def overlaps(own=0):
        return sql("""select id from bookings where room_id = %s and status <> 'cancelled'
            and arrival < %s and departure > %s and id <> %s""", room.id, departure, arrival, own)

    if overlaps():
        abort(409)
    id = sql('insert into bookings (user_id, room_id, arrival, departure, total) values (%s, %s, %s, %s, %s) returning id',
             g.user.id, room.id, arrival, departure, room.rate * (departure - arrival).days).id
    if FIXED and overlaps(id):
        sql('delete from bookings where id = %s', id)
        abort(409)
    return redirect(f'/bookings/{id}', 303)


@app.post('/bookings/<int:id>/wallet')
def pay_from_wallet(id):
    with g.db:
        booking, amount = load(id, 'for update'), field('amount')
        if booking.status not in UNPAID or booking.wallet_paid or not 0 < amount < booking.total:
            abort(409)
        credit(id, -amount)
        update(id, 'wallet_paid = %s', amount)
    return redirect(f'/bookings/{id}', 303)


# cancel-twice: takes a lock, but decides on the row as read before it. The fix reloads the row under the lock.
@app.post('/bookings/<int:id>/cancel')
def cancel(id):
    booking = load(id)
    with g.db:
        sql('select pg_advisory_xact_lock(%s)', id)
        if FIXED:
            booking = load(id, 'for update')
        update(id, "status = 'cancelled'")
        if booking.wallet_paid and not booking.wallet_refunded:
            update(id, 'wallet_refunded = true')
            credit(id, booking.wallet_paid)
    return redirect(f'/bookings/{id}', 303)


# refund-echo: a webhook that overtakes the response records the refund too. The fix locks the webhook out.
@app.post('/bookings/<int:id>/refund')
def refund(id):
    booking, amount, token = load(id), field('amount'), field('token', str)
    if booking.status != 'paid' or amount < 0:
        abort(409)
    if FIXED:
        update(id, "refund_locked_until = now() + interval '5 min'")
    try:
        body = json.dumps({'booking': id, 'amount': amount, 'charged': booking.total - booking.wallet_paid}).encode()
        headers = {'Content-Type': 'application/json', 'Idempotency-Key': token}
        with urlopen(Request(os.environ['PAYMENTS_URL'] + '/refunds', body, headers), timeout=5) as response:
            result = json.load(response)
        sql('insert into refunds (booking_id, amount, provider_id, form_token) values (%s, %s, %s, %s) on conflict do nothing',
            id, result['amount'], result['id'], token)
    finally:
        if FIXED:
            update(id, 'refund_locked_until = null')
    return redirect(f'/bookings/{id}', 303)


@app.post('/webhooks/payments')
def webhook():
    kind, data = request.json['type'], request.json['data']
    id = (sql('select id from bookings where id = %s', data['booking']) or abort(404)).id
    with g.db:
        if not sql('insert into webhook_events (event_id) values (%s) on conflict do nothing returning id', request.json['id']):
            return {}
        booking = sql('select status, refund_locked_until > now() as locked from bookings where id = %s for update', id)
        if kind == 'payment_intent.succeeded' and booking.status in UNPAID:
            update(id, "status = 'paid'")
        # late-failure: the delayed event of a declined card overwrites a later payment.
        elif kind == 'payment_intent.payment_failed' and (booking.status in UNPAID if FIXED else booking.status != 'cancelled'):
            update(id, "status = 'failed'")
        # Records refunds made in the provider's dashboard.
        elif kind == 'charge.refunded' and not booking.locked and not sql('select id from refunds where provider_id = %s', data['id']):
            sql('insert into refunds (booking_id, amount, provider_id) values (%s, %s, %s)', id, data['amount'], data['id'])
    return {}


with app.app_context():
    for name, columns in TABLES.items():
        sql(f"""create table if not exists {name} (id serial primary key, {columns},
            created_at timestamptz default now(), updated_at timestamptz default now())""")
    sql("insert into rooms (name, rate) values ('Garden', 9000), ('Attic', 7000) on conflict do nothing")
    sql("insert into users (email, password_hash) values ('ada@example.test', %s) on conflict do nothing", generate_password_hash('trial'))
