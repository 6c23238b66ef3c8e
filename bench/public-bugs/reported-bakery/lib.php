<?php
// Reuses the database, validation and HTML functions.
require __DIR__ . '/../reported-assets/lib.php';

function random_key(): string
{
    return bin2hex(random_bytes(16));
}

function redirect(string $path, string $message, string $class = 'success'): never
{
    $_SESSION['flash'] = [$class, $message];
    header("Location: $path");
    exit;
}

// Post/Redirect/Get: $action returns the next path and a flash message. An error redirects back to the form.
function controller(string $role, callable $action, callable $view): void
{
    session_start();
    $_SESSION['token'] ??= random_key();
    if ($role !== 'guest' && empty($_SESSION[$role])) {
        redirect('/login.php', 'Please log in.', 'error');
    }
    if ($_SERVER['REQUEST_METHOD'] === 'POST') {
        try {
            ensure(hash_equals($_SESSION['token'], field('token')), 'The form has expired.');
            redirect(...$action());
        } catch (DomainException $error) {
            redirect($_SERVER['REQUEST_URI'], $error->getMessage(), 'error');
        } catch (PDOException $error) {
            error_log($error->getMessage());
            $duplicate = ($error->errorInfo[1] ?? 0) === 1062;
            redirect($_SERVER['REQUEST_URI'], $duplicate ? 'That already exists.' : 'Something went wrong.', 'error');
        }
    }
    echo "<!doctype html>\n<title>Bakery</title>\n";
    if (isset($_SESSION['flash'])) {
        vprintf("<p class=\"flash %s\">%s</p>\n", array_map('htmlspecialchars', $_SESSION['flash']));
        unset($_SESSION['flash']);
    }
    show_errors($view);
}

function add_allergens(int $product, string $names): void
{
    foreach (array_unique(explode(',', $names)) as $name) {
        query('insert into allergens values (?, ?)', $product, $name);
    }
}

function own_order(bool $lock = false): array
{
    $order = find('orders', $_GET['id'], $lock);
    ensure($order['user_id'] === $_SESSION['user'], 'Record not found.');
    return $order;
}

function cancel_order(int $id): bool
{
    return transaction(function () use ($id) {
        if (!query("update orders set status = 'cancelled' where id = ? and status = 'open' and payment_status = 'unpaid'", $id)->rowCount()) {
            return false;
        }
        foreach (query('select * from order_items where order_id = ? order by product_id', $id) as $item) {
            query('update products set stock = stock + ? where id = ?', $item['quantity'], $item['product_id']);
        }
        return true;
    });
}
