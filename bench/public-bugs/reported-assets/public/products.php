<?php
require __DIR__ . '/../lib.php';

list_page('Product', ['name'], fn() => insert('insert into products (name) values (?)', field('name')));
