// Takes orders as a web shop would, with a pool for each node, and prints the number of each that is committed.
'use strict';
const mysql = require('mysql2/promise');

const pools = process.env.DB_HOSTS.split(',').map((host) => mysql.createPool({
    host, port: Number(process.env.DB_PORT), user: process.env.DB_USER, password: process.env.DB_PASSWORD, database: process.env.DB_NAME,
    ssl: { rejectUnauthorized: false },
}));

async function takeOrder(pool, number) {
    const connection = await pool.getConnection();
    try {
        await connection.beginTransaction();
        // The same order may be sent twice: a commit without an answer may have happened.
        await connection.execute("INSERT IGNORE INTO orders (shop, number) VALUES ('node', ?)", [number]);
        await connection.execute("INSERT IGNORE INTO items (shop, number, what) VALUES ('node', ?, 'tea')", [number]);
        await connection.commit();
        connection.release();
    } catch (error) {
        connection.destroy();
        throw error;
    }
}

async function main() {
    for (let number = 1, pool = 0; ;) {
        try {
            await takeOrder(pools[pool], number);
            console.log(number++);
        } catch (error) {
            console.error('error', error.errno > 0 ? error.errno : error.code, error.message);
            pool = (pool + 1) % pools.length;
            await new Promise((again) => setTimeout(again, 100));
        }
    }
}

main();
