create table if not exists vehicles (
  id serial primary key, plate text not null unique, labels jsonb not null default '{}',
  maintenance bool not null default false, status_version int not null default 0, odometer int not null default 0
);
create table if not exists drivers (
  id serial primary key, name text not null, licence text not null unique, status text not null default 'active'
);
create table if not exists assignments (vehicle_id int primary key references vehicles, driver_id int not null references drivers);
create table if not exists suspensions (
  id serial primary key, driver_id int not null references drivers, reason text not null, created_at timestamptz default now()
);
create table if not exists trips (
  id serial primary key, request_id text not null unique, vehicle_id int not null references vehicles, km int not null check (km > 0)
);
create table if not exists counted_trips (trip_id int primary key references trips);
create table if not exists reports (
  id serial primary key, request_id text not null unique, vehicle_id int not null references vehicles,
  status text not null default 'pending', csv text
);
create table if not exists outbox (id serial primary key, queue text not null, record_id int not null);
