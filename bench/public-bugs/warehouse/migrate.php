<?php
require __DIR__ . '/lib.php';

foreach ([
    'products (id int auto_increment primary key, sku varchar(64) not null unique, name varchar(200) not null,
        cost_cents int not null, on_hand int not null default 0, discontinued_at datetime,
        updated_at timestamp(3) not null default current_timestamp(3) on update current_timestamp(3))',
    'stock (product_id int, bin varchar(16), quantity int not null, primary key (product_id, bin))',
    'movements (id int auto_increment primary key, product_id int not null, bin varchar(16) not null,
        quantity int not null, reason varchar(64) not null, created_at timestamp not null default current_timestamp)',
    "purchase_orders (id int auto_increment primary key, number int not null, supplier varchar(200) not null,
        product_id int not null, quantity int not null, status varchar(16) not null default 'open', key (number))",
    "pick_lists (id int auto_increment primary key, order_ref varchar(64) not null unique,
        status varchar(16) not null default 'queued', key (status))",
    'pick_lines (pick_list_id int, product_id int, quantity int not null, bin varchar(16), primary key (pick_list_id, product_id))',
    'imports (id int auto_increment primary key, request_key varchar(64) not null unique, row_count int not null)',
    'requests (name varchar(200) primary key, response json)',
    'sequences (name varchar(32) primary key, value int not null)',
] as $table) {
    query("create table if not exists $table");
}
query("insert ignore into sequences values ('purchase_orders', 1000)");
