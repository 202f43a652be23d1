// mysql2 with its pool and prepared statements. Attempts.cs describes the output.
'use strict';
const { existsSync } = require('fs');
const { setTimeout: sleep } = require('timers/promises');
const { env } = process;

const pool = require('mysql2/promise').createPool({
    user: env.DB_USER, password: env.DB_PASSWORD, database: env.DB_NAME,
    ...env.DB_SOCKET ? { socketPath: env.DB_SOCKET } : { host: env.DB_HOST, port: Number(env.DB_PORT), ssl: { rejectUnauthorized: false } },
});

async function main() {
    for (let number = 1; !existsSync('stop'); number++) {
        const connection = await pool.getConnection();
        try {
            if (number % 2) await connection.beginTransaction();
            await connection.execute("INSERT INTO attempts (program, number) VALUES ('node', ?)", [number]);
            if (number % 2) await connection.commit();
            console.log(`ok ${connection.threadId}`);
        } catch (error) {
            console.log(`${error.errno} ${error.message}`);
        }
        connection.release();
        await sleep(50);
    }
    await pool.end();
}

main();
