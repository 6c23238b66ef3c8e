<?php
require __DIR__ . '/../lib.php';

// orphaned-data: https://github.com/nextcloud/server/issues/47900
function delete_user(): string
{
    $id = find('users', $_GET['id'], lock: FIXED)['id'];
    query('delete from users where id = ?', $id);
    query('delete from preferences where user_id = ?', $id);
    query('update seats set user_id = null where user_id = ?', $id);
    return 'User deleted.';
}

page('Delete user', fn() => FIXED ? transaction(delete_user(...)) : delete_user(), fn() => form('Delete'));
