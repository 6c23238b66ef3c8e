<?php
require __DIR__ . '/../lib.php';

list_page('Shipment', ['ref', 'product_id', 'quantity'], fn() => create_document('shipments'));
