# Takes orders as a web shop would, and prints the number of each that is committed.
require 'mysql2'

$stdout.sync = true
hosts = ENV['DB_HOSTS'].split(',').cycle

connect = lambda do
  Mysql2::Client.new(
    host: hosts.next, port: ENV['DB_PORT'].to_i, username: ENV['DB_USER'], password: ENV['DB_PASSWORD'], database: ENV['DB_NAME'],
    connect_timeout: 5, ssl_mode: :required
  )
end

client = nil
number = 1
loop do
  client ||= connect.call
  client.query('BEGIN')
  # The same order may be sent twice: a commit without an answer may have happened.
  client.query("INSERT IGNORE INTO orders (shop, number) VALUES ('ruby', #{number})")
  client.query("INSERT IGNORE INTO items (shop, number, what) VALUES ('ruby', #{number}, 'tea')")
  client.query('COMMIT')
  puts number
  number += 1
rescue Mysql2::Error => e
  warn "error #{e.error_number} #{e.message}"
  client = nil
  sleep 0.1
end
