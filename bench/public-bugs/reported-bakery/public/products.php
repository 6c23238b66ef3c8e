<?php
require __DIR__ . '/../lib.php';

controller('staff', fn() => transaction(function () {
    $id = insert('insert into products (name, price, stock) values (?, ?, ?)', field('name'), quantity('price'), quantity('stock'));
    add_allergens($id, field('allergens'));
    return ["/product_edit.php?id=$id", "Product #$id created."];
}), fn() => form('Create', ['name' => '', 'price' => '', 'stock' => '', 'allergens' => '']));
