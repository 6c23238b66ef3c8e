<?php
require __DIR__ . '/../lib.php';

function checksum(array $asset): string
{
    return md5(json_encode($asset));
}

// reverted-edit: https://github.com/grokability/snipe-it/issues/7724
page('Edit asset', fn() => transaction(function () {
    $asset = find('assets', $_GET['id'], lock: FIXED);
    if (FIXED) {
        ensure(field('checksum') === checksum($asset), 'The asset has changed since you opened it.');
    }
    query('update assets set name = ?, location = ? where id = ?', field('name'), field('location'), $asset['id']);
    return 'Asset updated.';
}), function () {
    $asset = find('assets', $_GET['id']);
    form('Save', ['name' => $asset['name'], 'location' => $asset['location']], FIXED ? ['checksum' => checksum($asset)] : []);
});
