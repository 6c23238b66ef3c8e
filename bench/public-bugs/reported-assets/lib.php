<?php
define('FIXED', getenv('V') === 'new');

function db(): PDO
{
    static $db;
    $dsn = sprintf('mysql:host=%s;dbname=%s', getenv('DB_HOST'), getenv('DB_NAME'));
    return $db ??= new PDO($dsn, getenv('DB_USER'), getenv('DB_PASSWORD'), [
        PDO::ATTR_TIMEOUT => 5,
        PDO::ATTR_DEFAULT_FETCH_MODE => PDO::FETCH_ASSOC,
    ]);
}

function query(string $sql, ...$values): PDOStatement
{
    $statement = db()->prepare($sql);
    $statement->execute($values);
    return $statement;
}

function insert(string $sql, ...$values): int
{
    query($sql, ...$values);
    return db()->lastInsertId();
}

function find(string $table, $id, bool $lock = false): array
{
    return query("select * from $table where id = ?" . ($lock ? ' for update' : ''), $id)->fetch()
        ?: throw new DomainException('Record not found.');
}

function transaction(callable $work)
{
    db()->beginTransaction();
    try {
        $result = $work();
        db()->commit();
        return $result;
    } catch (Throwable $error) {
        if (db()->inTransaction()) {
            db()->rollBack();
        }
        throw $error;
    }
}

function ensure(bool $condition, string $message): void
{
    $condition or throw new DomainException($message);
}

function field(string $name): string
{
    ensure(is_string($_POST[$name] ?? null) && $_POST[$name] !== '', "The $name field is required.");
    return $_POST[$name];
}

function quantity(string $name): int
{
    $value = (int) field($name);
    ensure($value >= 1 && $value <= 1000, "The $name field must be between 1 and 1000.");
    return $value;
}

function form(string $button, array $fields = [], array $hidden = []): void
{
    echo "<form method=\"post\">\n";
    foreach (['token' => $_SESSION['token']] + $hidden as $name => $value) {
        printf("<input type=\"hidden\" name=\"%s\" value=\"%s\">\n", $name, htmlspecialchars($value));
    }
    foreach ($fields as $name => $value) {
        printf("<label>%s <input name=\"%s\" value=\"%s\"></label>\n", $name, $name, htmlspecialchars($value));
    }
    echo "<button>$button</button></form>\n";
}

function table(iterable $rows): void
{
    echo "<table>\n";
    foreach ($rows as $row) {
        echo '<tr><td>', implode('</td><td>', array_map(fn($cell) => htmlspecialchars("$cell"), $row)), "</td></tr>\n";
    }
    echo "</table>\n";
}

function show_errors(callable $work): void
{
    try {
        $work();
    } catch (DomainException $error) {
        echo "<div class=\"error\">{$error->getMessage()}</div>\n";
    } catch (PDOException $error) {
        error_log($error->getMessage());
        $message = ($error->errorInfo[1] ?? 0) === 1062 ? 'This record already exists.' : 'A database error occurred.';
        echo "<div class=\"error\">$message</div>\n";
    }
}

// Runs $action on a POST, then renders its message or error above $view, always with status 200.
function page(string $title, callable $action, callable $view, bool $login = false): void
{
    session_start(['read_and_close' => !$login]);
    if (!$login && empty($_SESSION['admin'])) {
        header('Location: /login.php');
        return;
    }
    $_SESSION['token'] ??= bin2hex(random_bytes(16));
    ob_start();
    echo "<!doctype html>\n<html><head><title>$title</title></head><body><h1>$title</h1>\n";
    if ($_SERVER['REQUEST_METHOD'] === 'POST') {
        show_errors(function () use ($action) {
            ensure(hash_equals($_SESSION['token'], field('token')), 'The form has expired.');
            printf("<div class=\"ok\">%s</div>\n", $action());
        });
    }
    show_errors($view);
    echo "</body></html>\n";
}

// Lists the latest rows of a table below a form. $create returns the id of the new row.
function list_page(string $noun, array $fields, callable $create): void
{
    page("{$noun}s", fn() => "$noun #{$create()} created.", function () use ($noun, $fields) {
        form('Create', array_fill_keys($fields, ''));
        table(query('select * from ' . strtolower($noun) . 's order by id desc limit 20'));
    });
}

function create_document(string $table): int
{
    $product = find('products', field('product_id'));
    $sql = "insert into $table (ref, product_id, quantity) values (?, ?, ?)";
    return insert($sql, field('ref'), $product['id'], quantity('quantity'));
}

// Returns a negative number on failure, after which the caller must roll back.
function move_stock(int $product, int $quantity, string $ref): int
{
    try {
        if (find('products', $product, lock: true)['stock'] + $quantity < 0) {
            return -2;
        }
        query('insert into movements (product_id, quantity, ref) values (?, ?, ?)', $product, $quantity, $ref);
        query('update products set stock = stock + ? where id = ?', $quantity, $product);
        return 1;
    } catch (PDOException $error) {
        error_log($error->getMessage());
        return -1;
    }
}
