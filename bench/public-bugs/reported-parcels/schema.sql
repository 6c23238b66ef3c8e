select pg_advisory_xact_lock(1);
create table if not exists users (id uuid primary key default gen_random_uuid(), email text not null unique, password_hash text not null);
create table if not exists sessions (id text primary key, user_id uuid not null references users, expires_at timestamptz not null);
create table if not exists contacts (
  id uuid primary key default gen_random_uuid(), user_id uuid not null references users, remote_id text not null,
  name text not null, notes text, updated_at timestamptz not null default now(), unique (user_id, remote_id));
create table if not exists orders (
  id uuid primary key default gen_random_uuid(), user_id uuid not null references users, reference text not null,
  email text not null, address text not null, archived_at timestamptz, updated_at timestamptz not null default now(), unique (user_id, reference));
create table if not exists shipments (
  id uuid primary key default gen_random_uuid(), order_id uuid not null references orders, idempotency_key text, grams integer not null,
  address text not null, tracking_code text unique, created_at timestamptz not null default now(), unique (order_id, idempotency_key));
create table if not exists tracking_events (id text primary key, tracking_code text not null, status text not null, occurred_at timestamptz not null);
create table if not exists reminders (
  id uuid primary key default gen_random_uuid(), shipment_id uuid not null unique references shipments, email text not null,
  due_at timestamptz not null, sent_at timestamptz);
