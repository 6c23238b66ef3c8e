<?php
require __DIR__ . '/../lib.php';

controller('user', function () {
    $id = insert('insert into topups (user_id, form_key, amount) values (?, ?, ?)', $_SESSION['user'], field('form_key'), quantity('amount'));
    return ['/credit.php', "Top-up #$id created."];
}, function () {
    printf("<p>Credit: %d</p>\n", find('users', $_SESSION['user'])['credit']);
    table(query('select id, amount, status from topups where user_id = ?', $_SESSION['user']));
    form('Top up', ['amount' => ''], ['form_key' => random_key()]);
});
