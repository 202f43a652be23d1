"""Takes orders as a web shop would, with one of Python's drivers, and prints the number of each that is committed."""
import importlib
import itertools
import os
import sys
import time

driver = importlib.import_module(sys.argv[1])  # pymysql, MySQLdb or mysql.connector
hosts = os.environ["DB_HOSTS"].split(",")
port = int(os.environ["DB_PORT"])
account = {"user": os.environ["DB_USER"], "password": os.environ["DB_PASSWORD"], "database": os.environ["DB_NAME"]}
next_host = itertools.cycle(hosts)


def connect():
    if sys.argv[1] == "mysql.connector":
        return driver.connect(**account, failover=[{"host": host, "port": port} for host in hosts])
    if sys.argv[1] == "MySQLdb":
        return driver.connect(**account, host=next(next_host), port=port, connect_timeout=5, ssl={"ssl": True})
    return driver.connect(**account, host=next(next_host), port=port)


def take_order(connection, number):
    cursor = connection.cursor()
    # The same order may be sent twice: a commit without an answer may have happened.
    cursor.execute("INSERT IGNORE INTO orders (shop, number) VALUES (%s, %s)", (sys.argv[1], number))
    cursor.execute("INSERT IGNORE INTO items (shop, number, what) VALUES (%s, %s, 'tea')", (sys.argv[1], number))
    connection.commit()
    cursor.close()


connection = None
for number in itertools.count(1):
    while True:
        try:
            connection = connection or connect()
            take_order(connection, number)
            print(number, flush=True)
            break
        except driver.Error as error:
            print("error", error.args[0], error, file=sys.stderr, flush=True)
            connection = None
            time.sleep(0.1)
