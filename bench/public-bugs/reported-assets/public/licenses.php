<?php
require __DIR__ . '/../lib.php';

list_page('License', ['name', 'seats'], fn() => transaction(function () {
    $id = insert('insert into licenses (name) values (?)', field('name'));
    for ($left = quantity('seats'); $left > 0; $left--) {
        query('insert into seats (license_id) values (?)', $id);
    }
    return $id;
}));
