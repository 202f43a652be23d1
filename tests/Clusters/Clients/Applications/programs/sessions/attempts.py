"""PyMySQL with its default autocommit=0. Attempts.cs describes the output."""
import os
import sys
import time
from os import environ as env

import pymysql

program = sys.argv[1]  # pymysql, or callproc, which leaves user variables
tls = {"unix_socket": env["DB_SOCKET"], "ssl_disabled": True} if "DB_SOCKET" in env else {"ssl": {"check_hostname": False}}
connection, number = None, 0
while not os.path.exists("stop"):
    number += 1
    if not (connection and connection.open):
        connection = pymysql.connect(
            host=env["DB_HOST"], port=int(env["DB_PORT"]), user=env["DB_USER"], password=env["DB_PASSWORD"], database=env["DB_NAME"], **tls)
    try:
        with connection.cursor() as cursor:
            cursor.execute("SELECT MAX(number) FROM attempts WHERE program = %s", [program])
            time.sleep(0.05)  # the read has opened a transaction
            if program == "callproc":
                cursor.callproc("attempt", [program, number])
            else:
                cursor.execute("INSERT INTO attempts (program, number) VALUES (%s, %s)", [program, number])
        connection.commit()
        print("ok", connection.thread_id(), flush=True)
    except pymysql.Error as error:
        print(*error.args, flush=True)
