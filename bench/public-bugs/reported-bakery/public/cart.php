<?php
require __DIR__ . '/../lib.php';

controller('user', function () {
    $id = find('products', field('product_id'))['id'];
    $_SESSION['cart'][$id] = quantity('quantity');
    $_SESSION['cart_key'] = random_key();
    return ['/cart.php', 'Cart updated.'];
}, function () {
    $products = query('select id, name, price, stock from products')->fetchAll();
    table(array_map(fn($product) => $product + ['in_cart' => $_SESSION['cart'][$product['id']] ?? 0], $products));
    form('Add to cart', ['product_id' => '', 'quantity' => 1]);
});
