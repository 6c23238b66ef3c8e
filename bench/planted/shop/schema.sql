create table orders (id serial primary key, reference text);
create table shipments (id serial primary key, reference text);
create table refunds (id serial primary key, reason text);
create table coupons (id serial primary key, code text);
create table products (id serial primary key, units int);
insert into products (units) values (40), (2);
