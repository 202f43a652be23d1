<?php
// Takes orders as a web shop would, and prints the number of each that is committed.
$hosts = explode(',', getenv('DB_HOSTS'));

function connect(string $host): PDO
{
    $dsn = "mysql:host=$host;port=" . getenv('DB_PORT') . ';dbname=' . getenv('DB_NAME');
    return new PDO($dsn, getenv('DB_USER'), getenv('DB_PASSWORD'), [
        PDO::ATTR_TIMEOUT => 5,
        PDO::MYSQL_ATTR_SSL_CA => '', // encrypts
        PDO::MYSQL_ATTR_SSL_VERIFY_SERVER_CERT => false,
    ]);
}

$db = null;
for ($number = 1, $try = 0;;) {
    try {
        $db ??= connect($hosts[$try++ % count($hosts)]);
        $db->beginTransaction();
        // The same order may be sent twice: a commit without an answer may have happened.
        $db->prepare("INSERT IGNORE INTO orders (shop, number) VALUES ('pdo', ?)")->execute([$number]);
        $db->prepare("INSERT IGNORE INTO items (shop, number, what) VALUES ('pdo', ?, 'tea')")->execute([$number]);
        $db->commit();
        echo $number++, "\n";
    } catch (PDOException $e) {
        fwrite(STDERR, 'error ' . ($e->errorInfo[1] ?? $e->getCode()) . " {$e->getMessage()}\n");
        $db = null;
        usleep(100_000);
    }
}
