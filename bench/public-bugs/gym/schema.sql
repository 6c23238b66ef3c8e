create table if not exists members (
  id serial primary key, email text not null unique, name text not null, phone text, password_digest text not null,
  credits int not null default 0 check (credits >= 0), visits_count int not null default 0,
  lock_version int not null default 0, created_at timestamp not null, updated_at timestamp not null);
create table if not exists memberships (
  id serial primary key, member_id int not null unique references members, plan text not null,
  pass_issued_at timestamp, created_at timestamp not null, updated_at timestamp not null);
create table if not exists purchases (
  id serial primary key, member_id int not null references members, reference text not null,
  credits int not null, cents int not null, created_at timestamp not null);
create table if not exists lessons (
  id serial primary key, title text not null, starts_at timestamp not null, capacity int not null,
  created_at timestamp not null, updated_at timestamp not null, unique (title, starts_at));
create table if not exists bookings (
  id serial primary key, member_id int not null references members, lesson_id int not null references lessons,
  status text not null, created_at timestamp not null, updated_at timestamp not null);
create unique index if not exists bookings_active on bookings (member_id, lesson_id) where status <> 'cancelled';
create table if not exists visits (
  id serial primary key, member_id int not null references members,
  booking_id int not null unique references bookings, created_at timestamp not null);
create table if not exists audits (
  id serial primary key, member_id int not null references members, fields text not null,
  created_at timestamp not null);
