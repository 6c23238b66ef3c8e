<?php
require __DIR__ . '/../lib.php';

// cancelled-but-paid: https://github.com/Sylius/Sylius/issues/8928
controller('user', fn() => transaction(function () {
    $order = own_order(lock: true);
    ensure($order['payment_status'] === 'unpaid', 'The order is already paid.');
    if (FIXED) {
        ensure($order['status'] === 'open', 'The order was cancelled.');
    }
    $debit = query('update users set credit = credit - ? where id = ? and credit >= ?', $order['total'], $order['user_id'], $order['total']);
    ensure($debit->rowCount() > 0, 'Not enough credit.');
    query("update orders set payment_status = 'paid' where id = ?", $order['id']);
    return ["/pay.php?id={$order['id']}", 'Payment received.'];
}), function () {
    $order = own_order();
    table([[$order['id'], $order['total'], $order['status'], $order['payment_status']]]);
    if ($order['status'] === 'open' && $order['payment_status'] === 'unpaid') {
        form('Pay with store credit');
    }
});
