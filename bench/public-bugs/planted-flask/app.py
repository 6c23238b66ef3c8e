"""Planted defects of writes. V=new has their correct twins; expected.json lists them."""
import contextlib, json, os, secrets
import psycopg2, redis, requests
from flask import Flask, redirect, request
app, FIXED, cache = Flask(__name__), os.environ['V'] == 'new', redis.Redis('redis')
LOCK = ' for update' if FIXED else ''

@contextlib.contextmanager
def transaction():
    with contextlib.closing(psycopg2.connect(os.environ['DATABASE_URL'])) as db, db, db.cursor() as cursor:
        def run(sql, *values):
            cursor.execute(sql, values)
            return cursor.fetchall() if cursor.description else None
        yield run

with transaction() as run:
    for table in ['accounts (id serial primary key, name text, hash text, bonus int default 0)', 'tokens (token text primary key, account int)', 'tasks (id serial primary key, title text)',
                  'blockers (task int, blocker int, primary key (task, blocker))', 'parcels (id serial primary key, label int, state text)', 'addresses (id serial primary key, zone int)',
                  'posts (id serial primary key, title text)', 'credits (id serial primary key, amount int)', 'deliveries (id text primary key)', 'issues (id int primary key, state text)']:
        run('create table if not exists ' + table)
    run("insert into issues values (1, 'new') on conflict do nothing")

app.get('/health')(lambda: {})

@app.post('/accounts')
def account():
    with transaction() as run:
        (id,), = run('insert into accounts (name) values (%s) returning id', request.json['name'])
        token = secrets.token_urlsafe()
        run('insert into tokens values (%s, %s)', token, id)
    return {'id': id, 'link': token}, 201

@app.post('/login/magic')
def magic():
    with transaction() as run:
        found = run('select account from tokens where token = %s' + LOCK, request.json['token'])
        if not found: return {}, 401
        run('update accounts set bonus = bonus + 10 where id = %s', found[0][0])
        run('delete from tokens where token = %s', request.json['token'])
    return {}, 200, {'Set-Cookie': 'sid=' + secrets.token_hex()}

@app.post('/tasks')
def task():
    with transaction() as run: return {'data': {'id': run('insert into tasks (title) values (%s) returning id', request.json['title'])[0][0]}}, 201

@app.post('/tasks/<int:id>/blockers')
def block(id):
    other = int(request.form['blocked_by'])
    with transaction() as run:
        run('select 1 from tasks where id in (%s, %s) order by id' + LOCK, id, other)
        if run('select 1 from blockers where task = %s and blocker = %s', other, id): return 'cycle', 422
        run('insert into blockers values (%s, %s) on conflict do nothing', id, other)
    return {}, 201

@app.post('/parcels')
def parcel():
    if FIXED:
        with transaction() as run: (id,), = run("insert into parcels (state) values ('pending') returning id")
    with transaction() as run:
        if not FIXED: (id,), = run("insert into parcels (state) values ('pending') returning id")
        label = requests.post('http://carrier:8000/shipments', json={'parcel': id}, timeout=5).json()['shipment']['id']
        run("update parcels set label = %s, state = 'booked' where id = %s", label, id)
    return {'id': id}, 201

@app.post('/addresses')
def address():
    zone = requests.post('http://carrier:8000/addresses/verify', json=request.json, timeout=5).json()['zone_id']
    with transaction() as run: run('insert into addresses (zone) values (%s)', zone)
    return {}, 201

@app.get('/')
def home():
    page = cache.get('home')
    if page is None:
        with transaction() as run: page = ''.join(f'<li>{title}</li>' for title, in run('select title from posts order by id desc'))
        cache.setex('home', 900, page)
    else: page = page.decode()
    return f'<h1>Blog</h1><ul>{page}</ul><footer>{secrets.token_hex(4)}</footer>'

@app.post('/posts')
def post():
    with transaction() as run:
        run('insert into posts (title) values (%s)', request.form['title'])
        if not FIXED: cache.delete('home')
    if FIXED: cache.delete('home')
    return redirect('/', 303)

@app.post('/hooks/billing')
def billing():
    key = 'seen:' + request.json['id']
    with transaction() as run:
        if FIXED:
            if not run('insert into deliveries values (%s) on conflict do nothing returning id', key): return {}
        else:
            if cache.get(key): return {}
            cache.setex(key, 86400, 1)
        run('insert into credits (amount) values (%s)', request.json['amount'])
    return {}

@app.post('/hooks/tracker')
def tracker():
    with transaction() as run:
        if not FIXED or run('insert into deliveries values (%s) on conflict do nothing returning id', request.headers['X-GitHub-Delivery']):
            run('update issues set state = %s', request.json['action'])
    return {}

@app.post('/issues/1/close')
def close():
    with transaction() as run: run("update issues set state = 'closed'")
    return {}

@app.post('/password/reset')
def reset():
    with transaction() as run:
        found = run('select account from tokens where token = %s' + LOCK, request.json['token'])
        if not found: return {}, 400
        run('update accounts set hash = %s where id = %s', secrets.token_hex(), found[0][0])
        run('delete from tokens where token = %s', request.json['token'])
    return {}

@app.post('/basket')
def basket():
    sku = request.json['sku']
    if FIXED: cache.pipeline().hincrby('basket', sku).expire('basket', 86400).execute()
    else:
        items = json.loads(cache.get('basket') or '{}')
        cache.setex('basket', 86400, json.dumps({**items, sku: items.get(sku, 0) + 1}))
    return {}
