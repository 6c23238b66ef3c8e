<?php
require __DIR__ . '/../lib.php';

list_page('User', ['name', 'email', 'language'], fn() => transaction(function () {
    $id = insert('insert into users (name, email) values (?, ?)', field('name'), field('email'));
    query("insert into preferences values (?, 'language', ?)", $id, field('language'));
    return $id;
}));
