<?php
require __DIR__ . '/lib.php';

function text(mixed $input, string $name, int $limit = 64): string
{
    $value = $input[$name] ?? null;
    return is_string($value) && $value !== '' && strlen($value) <= $limit ? $value : throw new HttpError("$name is invalid", 422);
}

function positive(mixed $input, string $name): int
{
    return filter_var($input[$name] ?? null, FILTER_VALIDATE_INT, ['options' => ['min_range' => 1, 'max_range' => 10 ** 9]])
        ?: throw new HttpError("$name must be a positive integer", 422);
}

/** Runs $work in a transaction, once for each Idempotency-Key. */
function once(string $scope, callable $work): array
{
    $name = $scope . ':' . text($_SERVER, 'HTTP_IDEMPOTENCY_KEY');
    return transaction(function () use ($name, $work) {
        if (!query('insert ignore into requests (name) values (?)', $name)->rowCount()) {
            return json_decode(query('select response from requests where name = ? for share', $name)->fetchColumn(), true);
        }
        $response = $work();
        query('update requests set response = ? where name = ?', json_encode($response), $name);
        return $response;
    });
}

function showProduct(array $input, int $id): array
{
    return find('products', $id) + ['bins' => query('select bin, quantity from stock where product_id = ? order by bin', $id)->fetchAll()];
}

function importCatalog(): array
{
    $key = text($_SERVER, 'HTTP_IDEMPOTENCY_KEY');
    $lines = array_map('str_getcsv', preg_split('/\r?\n/', trim(file_get_contents('php://input'))));
    $header = array_shift($lines);
    $rows = array_map(function ($line) use ($header) {
        $row = count($line) === count($header) ? array_combine($header, $line) : [];
        return [text($row, 'sku'), text($row, 'name', 200), positive($row, 'cost_cents')];
    }, $lines);
    $save = fn ($row) => query('insert into products (sku, name, cost_cents) values (?, ?, ?) as incoming
        on duplicate key update name = incoming.name, cost_cents = incoming.cost_cents', ...$row);
    $record = fn () => query('insert ignore into imports (request_key, row_count) values (?, ?)', $key, count($rows))->rowCount();
    if (FIXED) {
        transaction(fn () => $record() && array_map($save, $rows));
    } elseif (!query('select 1 from imports where request_key = ?', $key)->fetch()) {
        foreach ($rows as $row) {
            try {
                transaction(fn () => $save($row));
            } catch (Exception $error) {
                error_log("import of $row[0]: {$error->getMessage()}");
            }
        }
        $record();
    }
    return ['status' => 'completed', 'imported' => count($rows)];
}

function updateProduct(array $input, int $id): array
{
    $product = find('products', $id);
    $changes = [];
    if (isset($input['name'])) $changes['name'] = text($input, 'name', 200);
    if (isset($input['cost_cents'])) $changes['cost_cents'] = positive($input, 'cost_cents');
    if (!$changes) throw new HttpError('name or cost_cents is required', 422);
    $values = FIXED ? $changes : array_diff_key($changes + $product, ['id' => 0, 'updated_at' => 0]);
    $columns = implode(', ', array_map(fn ($column) => "$column = ?", array_keys($values)));
    query("update products set $columns where id = ?", ...[...array_values($values), $id]);
    return find('products', $id);
}

function discontinueProduct(array $input, int $id): array
{
    query('update products set discontinued_at = now() where id = ? and discontinued_at is null', $id);
    return find('products', $id);
}

function createPurchaseOrder(array $input): array
{
    return once('purchase-order', function () use ($input) {
        $product = find('products', positive($input, 'product_id'), 'for share');
        if ($product['discontinued_at']) throw new HttpError('the product is discontinued', 409);
        $number = FIXED
            ? insert("update sequences set value = last_insert_id(value + 1) where name = 'purchase_orders'")
            : query('select coalesce(max(number), 1000) + 1 from purchase_orders')->fetchColumn();
        $id = insert('insert into purchase_orders (number, supplier, product_id, quantity) values (?, ?, ?, ?)',
            $number, text($input, 'supplier', 200), $product['id'], positive($input, 'quantity'));
        return find('purchase_orders', $id);
    });
}

function receivePurchaseOrder(array $input, int $id): array
{
    return transaction(function () use ($input, $id) {
        $order = find('purchase_orders', $id, 'for update');
        if ($order['status'] !== 'open') throw new HttpError('the order is already received', 409);
        move($order['product_id'], text($input, 'bin', 16), $order['quantity'], "PO-{$order['number']}");
        query("update purchase_orders set status = 'received' where id = ?", $id);
        return ['status' => 'received'] + $order;
    });
}

function transferStock(array $input): array
{
    return once('transfer', function () use ($input) {
        [$product, $quantity] = [positive($input, 'product_id'), positive($input, 'quantity')];
        move($product, text($input, 'from', 16), -$quantity, 'transfer');
        move($product, text($input, 'to', 16), $quantity, 'transfer');
        return ['moved' => $quantity];
    });
}

function createPickList(array $input): array
{
    if (!is_array($input['lines'] ?? null) || !$input['lines']) throw new HttpError('lines is required', 422);
    return transaction(function () use ($input) {
        $id = insert('insert into pick_lists (order_ref) values (?)', text($input, 'order_ref'));
        foreach ($input['lines'] as $line) {
            $product = find('products', positive($line, 'product_id'));
            query('insert into pick_lines (pick_list_id, product_id, quantity) values (?, ?, ?)', $id, $product['id'], positive($line, 'quantity'));
        }
        return find('pick_lists', $id);
    });
}

function completePickList(array $input, int $id): array
{
    query("update pick_lists set status = 'picked' where id = ? and status = 'ready'", $id);
    $list = find('pick_lists', $id);
    return $list['status'] === 'picked' ? $list : throw new HttpError("the pick list is {$list['status']}", 409);
}

function route(string $request): array
{
    foreach ([
        'GET /products' => fn () => query('select * from products where discontinued_at is null order by id desc limit 100')->fetchAll(),
        'GET /products/(\d+)' => 'showProduct',
        'PATCH /products/(\d+)' => 'updateProduct',
        'DELETE /products/(\d+)' => 'discontinueProduct',
        'POST /imports' => 'importCatalog',
        'POST /purchase-orders' => 'createPurchaseOrder',
        'POST /purchase-orders/(\d+)/receive' => 'receivePurchaseOrder',
        'POST /transfers' => 'transferStock',
        'POST /pick-lists' => 'createPickList',
        'GET /pick-lists/(\d+)' => fn ($input, $id) => find('pick_lists', $id),
        'POST /pick-lists/(\d+)/complete' => 'completePickList',
    ] as $pattern => $handler) {
        if (preg_match("#^$pattern$#", $request, $match)) {
            return $handler((array) json_decode(file_get_contents('php://input'), true), (int) ($match[1] ?? 0));
        }
    }
    throw new HttpError('not found', 404);
}

header('Content-Type: application/json');
try {
    echo json_encode(route("{$_SERVER['REQUEST_METHOD']} {$_SERVER['DOCUMENT_URI']}"));
} catch (Throwable $error) {
    [$status, $message] = match (true) {
        $error instanceof HttpError => [$error->getCode(), $error->getMessage()],
        $error instanceof PDOException && ($error->errorInfo[1] ?? 0) === 1062 => [409, 'already exists'],
        default => [500, 'internal error'],
    };
    if ($status === 500) error_log((string) $error);
    http_response_code($status);
    echo json_encode(['error' => $message]);
}
