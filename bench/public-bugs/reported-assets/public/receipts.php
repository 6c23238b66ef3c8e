<?php
require __DIR__ . '/../lib.php';

list_page('Receipt', ['ref', 'product_id', 'quantity'], fn() => create_document('receipts'));
