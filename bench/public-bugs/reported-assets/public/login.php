<?php
require __DIR__ . '/../lib.php';

page('Log in', function () {
    $admin = query('select * from admins where username = ?', field('username'))->fetch();
    ensure($admin && password_verify(field('password'), $admin['password']), 'Invalid username or password.');
    $_SESSION['admin'] = $admin['id'];
    return 'Welcome back.';
}, fn() => form('Log in', ['username' => '', 'password' => '']), login: true);
