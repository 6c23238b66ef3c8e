<?php
return [
    'default' => 'mysql', 'migrations' => 'migrations',
    'connections' => ['mysql' => [
        'driver' => 'mysql', 'host' => 'db', 'database' => 'app', 'username' => 'app', 'password' => 'trial',
        'charset' => 'utf8mb4', 'prefix' => '', 'options' => [PDO::ATTR_TIMEOUT => 3],
    ]],
];
