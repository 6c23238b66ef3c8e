<?php
require __DIR__ . '/lib.php';

foreach (array_filter(explode(";\n", file_get_contents(__DIR__ . '/schema.sql'))) as $statement) {
    query($statement);
}
query("insert ignore into admins values (1, 'ada', ?)", password_hash('trial', PASSWORD_DEFAULT));
