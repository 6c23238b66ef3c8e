<?php
require __DIR__ . '/../lib.php';

// overwritten-seat: https://github.com/grokability/snipe-it/issues/3765
page('Check out a seat', fn() => transaction(function () {
    $user = find('users', field('user_id'), lock: true);
    $seat = find('seats', field('seat_id'), lock: FIXED);
    ensure($seat['license_id'] == $_GET['id'], 'The seat belongs to another license.');
    if (FIXED) {
        ensure($seat['user_id'] === null, 'The seat is in use.');
    }
    query('update seats set user_id = ? where id = ?', $user['id'], $seat['id']);
    return 'Seat checked out.';
}), function () {
    $seats = query('select id, user_id from seats where license_id = ? order by id', $_GET['id'])->fetchAll();
    table($seats);
    if ($free = current(array_filter($seats, fn($seat) => $seat['user_id'] === null))) {
        form('Check out', ['user_id' => ''], ['seat_id' => $free['id']]);
    }
});
