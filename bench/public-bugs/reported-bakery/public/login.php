<?php
require __DIR__ . '/../lib.php';

controller('guest', function () {
    $user = query('select * from users where username = ?', field('username'))->fetch();
    ensure($user && password_verify(field('password'), $user['password']), 'Invalid username or password.');
    session_regenerate_id(true);
    $_SESSION = ['user' => $user['id'], 'staff' => $user['is_staff'], 'token' => random_key()];
    return ['/cart.php', 'Welcome back.'];
}, fn() => form('Log in', ['username' => '', 'password' => '']));
