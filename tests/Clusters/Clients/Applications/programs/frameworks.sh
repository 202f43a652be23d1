#!/usr/bin/env bash
# Lets a framework create a table with the settings in DSN, as 'mysqlha dsn' printed them.
# shellcheck disable=SC2016 # the programs have variables of their own
set -eu
share=$FRAMEWORKS/usr/share
export PATH=$FRAMEWORKS/bin:$PATH NODE_PATH=$FRAMEWORKS/node_modules HOME=$PWD SQL='CREATE TABLE t (id INT PRIMARY KEY)'
mycli() { python3 "$FRAMEWORKS/usr/bin/mycli" "$@"; }
rails() {
    GEM_PATH=$share/rubygems-integration/all:$(echo "$share"/rubygems-integration/[0-9]* "$FRAMEWORKS"/usr/lib/ruby/gems/[0-9]* | tr ' ' :) \
        ruby -rrubygems -ractive_record -e 'pool = ActiveRecord::Base.establish_connection(ENV["DSN"])' -e "$1"
}
script() { node -e "$1; Promise.resolve($2).then(() => process.exit(), e => { console.log(e); process.exit(1); })"; }

case $1 in
    url) mycli "$DSN" -e "$SQL" ;;
    mycli) eval "$DSN" '-e "$SQL"' ;;
    my.cnf) mysql --defaults-file=<(echo "$DSN") framework -e "$SQL" ;;
    sqlalchemy) python3 -c 'import os, sqlalchemy as s; s.create_engine(os.environ["DSN"]).connect().execute(s.text(os.environ["SQL"]))' ;;
    rails) rails 'pool.lease_connection.execute(ENV["SQL"])' ;;
    rails-migration) rails 'ActiveRecord::MigrationContext.new(".").migrate' ;;
    laravel)
        php -d "include_path=$share/php" -r 'require "Illuminate/Database/autoload.php"; $db = new Illuminate\Database\Capsule\Manager;
            $db->addConnection(current(eval("return [" . getenv("DSN") . "];"))); $db->getConnection()->statement(getenv("SQL"));' ;;
    knex) script 'const knex = require("knex")' "$DSN.raw(process.env.SQL)" ;;
    sequelize) script 'const { Sequelize } = require("sequelize")' "$DSN.query(process.env.SQL)" ;;
    typeorm) script 'const { DataSource } = require("typeorm")' "$DSN.initialize().then(db => db.query(process.env.SQL))" ;;
    wordpress)
        printf '%s\n' '<?php' "$DSN" '$table_prefix = "wp_"; require ABSPATH . "wp-settings.php";' >wp-config.php
        php -r 'define("ABSPATH", $argv[1]); define("SHORTINIT", true); require "wp-config.php"; $wpdb->query(getenv("SQL"));' "$share/wordpress/" ;;
    mediawiki)
        printf '%s\n' '<?php' "$DSN" '$wgServer = "http://localhost"; $wgMessageCacheType = CACHE_NONE;' >LocalSettings.php
        php "$share/mediawiki/maintenance/run.php" sql --conf "$PWD/LocalSettings.php" --query "$SQL" ;;
    gitea)
        printf '%s\n' 'I_AM_BEING_UNSAFE_RUNNING_AS_ROOT = true' "$DSN" 'DB_RETRIES = 1' '[security]' 'INSTALL_LOCK = true' >app.ini
        SSL_CERT_FILE=$(sed -n 's/.*SSL_CERT_FILE=//p' app.ini) "$GITEA" migrate --config "$PWD/app.ini" --work-path "$PWD" ;;
esac
