<?php
define('FIXED', getenv('V') === 'new');

class HttpError extends RuntimeException {}

class Db
{
    public static ?PDO $connection = null;

    public static function pdo(): PDO
    {
        return self::$connection ??= new PDO(getenv('DB_DSN'), getenv('DB_USER'), getenv('DB_PASSWORD'), [
            PDO::ATTR_DEFAULT_FETCH_MODE => PDO::FETCH_ASSOC,
            PDO::ATTR_TIMEOUT => 5,
        ]);
    }
}

function query(string $sql, ...$values): PDOStatement
{
    $statement = Db::pdo()->prepare($sql);
    $statement->execute($values);
    return $statement;
}

function insert(string $sql, ...$values): int
{
    query($sql, ...$values);
    return (int) Db::pdo()->lastInsertId();
}

function find(string $table, int $id, string $lock = ''): array
{
    return query("select * from $table where id = ? $lock", $id)->fetch() ?: throw new HttpError('not found', 404);
}

/** Runs $work in a transaction and retries it after a deadlock. */
function transaction(callable $work): mixed
{
    for ($attempt = 1; ; $attempt++) {
        try {
            Db::pdo()->beginTransaction();
            $result = $work();
            Db::pdo()->commit();
            return $result;
        } catch (Throwable $error) {
            try {
                Db::$connection?->rollBack();
            } catch (PDOException) {
                Db::$connection = null;
            }
            if ($error->getCode() !== '40001' || $attempt === 5) throw $error;
            usleep(random_int(5_000, 30_000) * $attempt);
        }
    }
}

/** Adds a signed quantity to a bin, the ledger and the product's total. Call it in a transaction. */
function move(int $productId, string $bin, int $quantity, string $reason): void
{
    find('products', $productId, 'for update');
    query('insert into stock values (?, ?, ?) on duplicate key update quantity = quantity + ?', $productId, $bin, $quantity, $quantity);
    if (query('select quantity from stock where product_id = ? and bin = ? for update', $productId, $bin)->fetchColumn() < 0) {
        throw new HttpError("not enough stock in $bin", 409);
    }
    query('insert into movements (product_id, bin, quantity, reason) values (?, ?, ?, ?)', $productId, $bin, $quantity, $reason);
    query('update products set on_hand = on_hand + ? where id = ?', $quantity, $productId);
}
