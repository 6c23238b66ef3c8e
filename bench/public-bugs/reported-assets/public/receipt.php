<?php
require __DIR__ . '/../lib.php';

// double-close: https://github.com/Dolibarr/dolibarr/pull/12730
page('Receipt', fn() => transaction(function () {
    $receipt = find('receipts', $_GET['id'], lock: FIXED);
    if (FIXED) {
        ensure($receipt['status'] === 'draft', 'The receipt is already closed.');
    }
    query("update receipts set status = 'closed' where id = ?", $receipt['id']);
    ensure(move_stock($receipt['product_id'], $receipt['quantity'], $receipt['ref']) > 0, 'The stock movement failed.');
    return 'Receipt closed.';
}), function () {
    $receipt = find('receipts', $_GET['id']);
    table([$receipt]);
    if ($receipt['status'] === 'draft') {
        form('Close');
    }
});
