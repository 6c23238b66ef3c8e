create table if not exists users (
  id serial primary key,
  username varchar(100) not null unique,
  password text not null,
  is_staff boolean not null,
  credit int not null default 0
);
create table if not exists products (id serial primary key, name varchar(100) not null unique, price int not null, stock int not null, version int not null default 1);
create table if not exists allergens (product_id bigint unsigned, name varchar(50), primary key (product_id, name));
create table if not exists orders (
  id serial primary key,
  user_id bigint unsigned not null,
  cart_key char(32) not null unique,
  total int not null,
  status varchar(20) not null default 'open',
  payment_status varchar(20) not null default 'unpaid',
  created_at timestamp not null default current_timestamp
);
create table if not exists order_items (
  order_id bigint unsigned,
  product_id bigint unsigned,
  quantity int not null,
  price int not null,
  primary key (order_id, product_id)
);
create table if not exists topups (
  id serial primary key,
  user_id bigint unsigned not null,
  form_key char(32) not null unique,
  amount int not null,
  status varchar(20) not null default 'pending'
);
create table if not exists cron_events (hook varchar(50) primary key, run_at timestamp not null);
