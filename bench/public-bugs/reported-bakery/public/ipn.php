<?php
require __DIR__ . '/../lib.php';

// repeated-credit: https://github.com/Star2Billing/a2billing/issues/73
try {
    ensure(hash_equals(getenv('IPN_SECRET'), field('secret')), 'Invalid secret.');
    transaction(function () {
        query("update topups set status = 'processing' where id = ?" . (FIXED ? " and status = 'pending'" : ''), field('topup_id'));
        $topup = find('topups', field('topup_id'), lock: true);
        if ($topup['status'] !== 'completed') {
            query('update users set credit = credit + ? where id = ?', $topup['amount'], $topup['user_id']);
            query("update topups set status = 'completed' where id = ?", $topup['id']);
        }
    });
    echo 'OK';
} catch (DomainException $error) {
    http_response_code(400);
    echo $error->getMessage();
}
