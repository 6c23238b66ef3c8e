<?php
require __DIR__ . '/../lib.php';

// partial-edit: https://github.com/opencart/opencart/issues/10189
function save_product(): array
{
    $allergens = field('allergens');
    $id = find('products', $_GET['id'])['id'];
    $saved = query('update products set price = ?, version = version + 1 where id = ? and version = ?', quantity('price'), $id, field('version'));
    ensure($saved->rowCount() > 0, 'The product has changed since you opened it.');
    query('delete from allergens where product_id = ?', $id);
    add_allergens($id, $allergens);
    return ["/product_edit.php?id=$id", 'Product saved.'];
}

controller('staff', fn() => FIXED ? transaction(save_product(...)) : save_product(), function () {
    $product = find('products', $_GET['id']);
    $allergens = query('select name from allergens where product_id = ?', $product['id'])->fetchAll(PDO::FETCH_COLUMN);
    form('Save', ['price' => $product['price'], 'allergens' => implode(',', $allergens)], ['version' => $product['version']]);
});
