create table if not exists admins (id serial primary key, username varchar(100) not null unique, password text not null);
create table if not exists users (id serial primary key, name varchar(100) not null, email varchar(100) not null unique);
create table if not exists preferences (
  user_id bigint unsigned,
  name varchar(50),
  value varchar(100) not null,
  primary key (user_id, name)
);
create table if not exists assets (
  id serial primary key,
  tag varchar(100) not null unique,
  name varchar(100) not null,
  location varchar(100) not null
);
create table if not exists licenses (id serial primary key, name varchar(100) not null unique);
create table if not exists seats (
  id serial primary key,
  license_id bigint unsigned not null,
  user_id bigint unsigned,
  key (license_id),
  key (user_id)
);
create table if not exists products (id serial primary key, name varchar(100) not null unique, stock int not null default 0);
create table if not exists receipts (
  id serial primary key,
  ref varchar(100) not null unique,
  product_id bigint unsigned not null,
  quantity int not null,
  status varchar(20) not null default 'draft'
);
create table if not exists shipments like receipts;
create table if not exists movements (
  id serial primary key,
  product_id bigint unsigned not null,
  quantity int not null,
  ref varchar(100) not null,
  created_at timestamp not null default current_timestamp
);
