<?php
// PDO or mysqli. Each attempt takes the persistent connection, as a request does. Attempts.cs describes the output.
['DB_HOST' => $host, 'DB_PORT' => $port, 'DB_USER' => $user, 'DB_PASSWORD' => $password, 'DB_NAME' => $name] = getenv();
$tls = !getenv('DB_SOCKET');
$insert = "INSERT INTO attempts (program, number) VALUES ('$argv[1]', ?)";

for ($number = 1; !file_exists('stop'); $number++) {
    try {
        if ($argv[1] === 'pdo') {
            $db = new PDO("mysql:host=$host;port=$port;dbname=$name", $user, $password, [PDO::ATTR_PERSISTENT => true]
                + ($tls ? [PDO::MYSQL_ATTR_SSL_CA => '', PDO::MYSQL_ATTR_SSL_VERIFY_SERVER_CERT => false] : []));
            // PDO does not tell the connection's id, so a setting marks the first connection.
            if ($number === 1) $db->exec('SET lock_wait_timeout = 77');
            $connection = $db->query('SELECT @@lock_wait_timeout')->fetchColumn();
            if ($number % 2) $db->beginTransaction();
        } else {
            $db = mysqli_init();
            $flags = $tls ? MYSQLI_CLIENT_SSL | MYSQLI_CLIENT_SSL_DONT_VERIFY_SERVER_CERT : 0;
            $db->real_connect("p:$host", $user, $password, $name, (int) $port, null, $flags);
            $connection = $db->thread_id;
            if ($number % 2) $db->begin_transaction();
        }
        $db->prepare($insert)->execute([$number]);
        if ($number % 2) $db->commit();
        echo "ok $connection\n";
    } catch (PDOException | mysqli_sql_exception $e) {
        echo $e->errorInfo[1] ?? $e->getCode(), " {$e->getMessage()}\n";
    }
    $db = $e = null;
    usleep(50_000);
}
