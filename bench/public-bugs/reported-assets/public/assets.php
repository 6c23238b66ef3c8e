<?php
require __DIR__ . '/../lib.php';

list_page('Asset', ['tag', 'name', 'location'], function () {
    return insert('insert into assets (tag, name, location) values (?, ?, ?)', field('tag'), field('name'), field('location'));
});
