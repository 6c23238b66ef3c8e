create table appointments (id serial primary key, patient text);
create table invoices (id serial primary key, patient text);
create table doses (id serial primary key, patient text);
create table vaccines (id int primary key, remaining int);
insert into vaccines values (1, 1000000);
