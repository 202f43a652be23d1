<?php
foreach (['DB_NAME', 'DB_USER', 'DB_PASSWORD'] as $name) define($name, getenv($name));
define('DB_HOST', getenv('DB_HOST') . ':' . getenv('DB_PORT'));
define('DB_CHARSET', 'utf8mb4');
define('MYSQL_CLIENT_FLAGS', MYSQLI_CLIENT_SSL);
define('WP_SITEURL', 'http://' . getenv('WORDPRESS'));
define('WP_ENVIRONMENT_TYPE', 'local'); // allows application passwords without HTTPS
define('WP_HTTP_BLOCK_EXTERNAL', true);
define('DISABLE_WP_CRON', true);
$table_prefix = 'wp_';
require_once ABSPATH . 'wp-settings.php';
