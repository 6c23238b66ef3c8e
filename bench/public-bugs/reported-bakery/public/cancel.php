<?php
require __DIR__ . '/../lib.php';

controller('user', function () {
    ensure(cancel_order(own_order()['id']), 'The order can no longer be cancelled.');
    return ['/cart.php', 'Order cancelled.'];
}, fn() => form('Cancel order'));
