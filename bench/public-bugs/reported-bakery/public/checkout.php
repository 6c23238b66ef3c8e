<?php
require __DIR__ . '/../lib.php';

// oversold: https://github.com/opencart/opencart/issues/4811
function place_order(): int
{
    $cart = $_SESSION['cart'];
    ksort($cart);
    $total = 0;
    foreach ($cart as $id => $quantity) {
        $product = find('products', $id, lock: FIXED);
        ensure($product['stock'] >= $quantity, "{$product['name']} is out of stock.");
        $prices[$id] = $product['price'];
        $total += $product['price'] * $quantity;
    }
    $order = insert('insert into orders (user_id, cart_key, total) values (?, ?, ?)', $_SESSION['user'], $_SESSION['cart_key'], $total);
    foreach ($cart as $id => $quantity) {
        query('insert into order_items values (?, ?, ?, ?)', $order, $id, $quantity, $prices[$id]);
        query('update products set stock = stock - ? where id = ?', $quantity, $id);
    }
    return $order;
}

controller('user', function () {
    ensure(!empty($_SESSION['cart']), 'Your cart is empty.');
    $id = query('select id from orders where cart_key = ?', $_SESSION['cart_key'])->fetchColumn() ?: transaction(place_order(...));
    unset($_SESSION['cart'], $_SESSION['cart_key']);
    return ["/pay.php?id=$id", "Order #$id created."];
}, fn() => form('Place order'));
