<?php
require __DIR__ . '/lib.php';

foreach (array_filter(explode(";\n", file_get_contents(__DIR__ . '/schema.sql'))) as $statement) {
    query($statement);
}
if (!query('select count(*) from users')->fetchColumn()) {
    transaction(function () {
        foreach (['ada' => 1, 'bob' => 0] as $name => $staff) {
            query('insert into users (username, password, is_staff) values (?, ?, ?)', $name, password_hash('trial', PASSWORD_DEFAULT), $staff);
        }
        query("insert into cron_events values ('cancel_unpaid_orders', now())");
    });
}
