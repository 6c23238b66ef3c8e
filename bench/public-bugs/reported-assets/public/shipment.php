<?php
require __DIR__ . '/../lib.php';

// missing-movement: https://github.com/Dolibarr/dolibarr/pull/31780
page('Shipment', fn() => transaction(function () {
    $shipment = find('shipments', $_GET['id'], lock: true);
    ensure($shipment['status'] === 'draft', 'The shipment is already validated.');
    query("update shipments set status = 'validated' where id = ?", $shipment['id']);
    $result = move_stock($shipment['product_id'], -$shipment['quantity'], $shipment['ref']);
    if (FIXED) {
        ensure($result > 0, 'The stock movement failed.');
    }
    return 'Shipment validated.';
}), function () {
    $shipment = find('shipments', $_GET['id']);
    table([$shipment]);
    if ($shipment['status'] === 'draft') {
        form('Validate');
    }
});
