"""Does the work of nightly.yaml, as a short script would. Arguments: the driver, its settings as JSON, and the file."""
import csv
import datetime
import decimal
import itertools
import json
import sys

BATCH = 1000
COLUMNS = ["name", "qty", "price", "day", "worth"]
ON_CONFLICT = "ON CONFLICT (sku) DO UPDATE SET " + ", ".join(f"{c} = excluded.{c}" for c in COLUMNS)


def postgres(settings):
    import psycopg2.extras

    db = psycopg2.connect(**settings)
    sql = "INSERT INTO stock VALUES %s " + ON_CONFLICT
    return db, lambda rows: psycopg2.extras.execute_values(db.cursor(), sql, rows, page_size=BATCH)


def mysql(settings):
    import pymysql

    db = pymysql.connect(charset="utf8mb4", **settings)
    # executemany sends this form as one statement.
    sql = "INSERT INTO stock VALUES (%s, %s, %s, %s, %s, %s) ON DUPLICATE KEY UPDATE " + ", ".join(f"{c} = VALUES({c})" for c in COLUMNS)
    return db, lambda rows: db.cursor().executemany(sql, rows)


def sqlite(settings):
    import sqlite3

    sqlite3.register_adapter(decimal.Decimal, str)
    sqlite3.register_adapter(datetime.date, datetime.date.isoformat)
    db = sqlite3.connect(**settings)
    db.execute("PRAGMA synchronous = full")  # as the node does
    sql = "INSERT INTO stock VALUES (?, ?, ?, ?, ?, ?) " + ON_CONFLICT
    return db, lambda rows: db.executemany(sql, rows)


def convert(record):
    qty = int(record["qty"])
    price = decimal.Decimal(record["price"].replace(",", "."))
    day, month, year = record["day"].split(".")
    return record["sku"].strip(), record["name"].strip(), qty, price, datetime.date(int(year), int(month), int(day)), qty * price


def main(driver, settings, path):
    db, write = {"postgres": postgres, "mysql": mysql, "sqlite": sqlite}[driver](json.loads(settings))
    with open(path, encoding="utf-8", newline="") as file:
        rows = (convert(record) for record in csv.DictReader(file, delimiter=";") if record["status"] != "deleted")
        while batch := list(itertools.islice(rows, BATCH)):
            write(batch)
            db.commit()
    db.close()


main(*sys.argv[1:])
