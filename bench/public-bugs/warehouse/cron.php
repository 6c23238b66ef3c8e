<?php
// Allocates stock to queued pick lists. Runs every second.
require __DIR__ . '/lib.php';

function allocate(int $id): void
{
    $lines = query('select * from pick_lines where pick_list_id = ? order by product_id', $id)->fetchAll();
    $bins = [];
    foreach ($lines as ['product_id' => $product, 'quantity' => $quantity]) {
        find('products', $product, 'for update');
        $bins[$product] = query('select bin from stock where product_id = ? and quantity >= ? order by bin limit 1 for update', $product, $quantity)->fetchColumn();
    }
    $isShort = in_array(false, $bins, true);
    foreach ($isShort ? [] : $lines as ['product_id' => $product, 'quantity' => $quantity]) {
        move($product, $bins[$product], -$quantity, "pick list $id");
        query('update pick_lines set bin = ? where pick_list_id = ? and product_id = ?', $bins[$product], $id, $product);
    }
    query('update pick_lists set status = ? where id = ?', $isShort ? 'short' : 'ready', $id);
}

foreach (query("select id from pick_lists where status = 'queued' order by id limit 50")->fetchAll(PDO::FETCH_COLUMN) as $id) {
    $claim = fn () => query("update pick_lists set status = 'allocating' where id = ? and status = 'queued'", $id)->rowCount();
    if (FIXED) {
        transaction(fn () => $claim() && allocate($id));
    } elseif ($claim()) {
        transaction(fn () => allocate($id));
    }
}
