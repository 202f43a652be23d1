<?php
// Installs WordPress without sending mail, and prints the author's login for the REST API.
function wp_mail() {}

define('WP_INSTALLING', true);
$_SERVER['HTTP_HOST'] = getenv('WORDPRESS');
require 'wordpress/wp-load.php';
require 'wordpress/wp-admin/includes/upgrade.php';
$author = wp_install('Attempts', 'author', 'author@example.invalid', false)['user_id'];
echo 'author:', WP_Application_Passwords::create_new_application_password($author, ['name' => 'visitor'])[0];
