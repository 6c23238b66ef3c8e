create table wallet (id int primary key, balance int not null);
insert into wallet values (1, 100);
create table orders (id serial primary key, state text not null default 'open');
create table items (id serial primary key, order_id int not null references orders, product text not null);
