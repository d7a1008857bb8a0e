"""The same application as HikariApplication, with psycopg's pool."""

import os
import sys
import threading
import time

import psycopg
from psycopg_pool import ConnectionPool

threads, connections, transaction, pause, *routes = sys.argv[1:]


def report(*words):
    os.write(1, (" ".join(words) + "\n").encode())


def work(pool, thread):
    while True:
        try:
            with pool.connection() as connection:
                connection.execute(transaction, (pool.name,))
            report(pool.name, thread, "committed")
        except psycopg.Error as error:
            report(pool.name, thread, "failed", *str(error).split())
        time.sleep(int(pause) / 1000)


def open_pool(name, dsn):
    def check(connection):
        try:
            ConnectionPool.check_connection(connection)
        except psycopg.OperationalError:
            pool.check()
            raise

    pool = ConnectionPool(
        dsn,
        name=name,
        min_size=int(connections),
        open=True,
        check=check,
        kwargs={"prepare_threshold": None} if "pgbouncer" in name else {},
    )
    return pool


for route in routes:
    pool = open_pool(*route.split("=", 1))
    for thread in range(int(threads)):
        threading.Thread(target=work, args=(pool, str(thread))).start()
sys.stdin.read()
os._exit(0)
