<?php
// Takes orders as a web shop would, and prints the number of each that is committed.
$hosts = explode(',', getenv('DB_HOSTS'));

function connect(string $host): mysqli
{
    $db = mysqli_init();
    $db->options(MYSQLI_OPT_CONNECT_TIMEOUT, 5);
    $db->real_connect(
        $host, getenv('DB_USER'), getenv('DB_PASSWORD'), getenv('DB_NAME'), (int) getenv('DB_PORT'), null,
        MYSQLI_CLIENT_SSL | MYSQLI_CLIENT_SSL_DONT_VERIFY_SERVER_CERT);
    return $db;
}

$db = null;
for ($number = 1, $try = 0;;) {
    try {
        $db ??= connect($hosts[$try++ % count($hosts)]);
        $db->begin_transaction();
        // The same order may be sent twice: a commit without an answer may have happened.
        $db->execute_query("INSERT IGNORE INTO orders (shop, number) VALUES ('mysqli', ?)", [$number]);
        $db->execute_query("INSERT IGNORE INTO items (shop, number, what) VALUES ('mysqli', ?, 'tea')", [$number]);
        $db->commit();
        echo $number++, "\n";
    } catch (mysqli_sql_exception $e) {
        fwrite(STDERR, "error {$e->getCode()} {$e->getMessage()}\n");
        $db = null;
        usleep(100_000);
    }
}
