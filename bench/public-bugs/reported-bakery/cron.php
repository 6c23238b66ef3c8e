<?php
require __DIR__ . '/lib.php';

// lost-schedule: https://github.com/woocommerce/woocommerce/pull/30830
$hook = 'cancel_unpaid_orders';
if (!query('select 1 from cron_events where hook = ? and run_at <= now()', $hook)->fetch()) {
    exit;
}
$claim = FIXED ? 'update cron_events set run_at = now() + interval 5 second' : 'delete from cron_events';
if (!query("$claim where hook = ? and run_at <= now()", $hook)->rowCount()) {
    exit;
}
foreach (query("select id from orders where status = 'open' and payment_status = 'unpaid' and created_at < now() - interval 1 hour") as $order) {
    cancel_order($order['id']);
}
if (!FIXED) {
    query('insert into cron_events values (?, now() + interval 5 second)', $hook);
}
