create table topics (id serial primary key, title text);
create table replies (id serial primary key, body text);
create table members (id serial primary key, name text);
insert into topics (title) values ('Welcome');
insert into members (name) values ('admin');
