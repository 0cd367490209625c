"""Upserts a CSV file into the table contacts, and retains the stored value for each empty cell.

Arguments: the connection's settings as JSON, and the file.
"""
import csv
import datetime
import decimal
import itertools
import json
import sys

import psycopg2.extras

BATCH = 1000
TYPES = {"terms": int, "credit": decimal.Decimal, "discount": decimal.Decimal, "since": datetime.date.fromisoformat}


def main(settings, path):
    db = psycopg2.connect(**json.loads(settings))
    with open(path, encoding="utf-8", newline="") as file:
        cells = csv.reader(file)
        columns = next(cells)
        types = [TYPES.get(column, str.strip) for column in columns]
        changes = ", ".join(f"{column} = COALESCE(excluded.{column}, contacts.{column})" for column in columns[1:])
        rows = ([convert(cell) if cell else None for convert, cell in zip(types, row)] for row in cells)
        while batch := list(itertools.islice(rows, BATCH)):
            psycopg2.extras.execute_values(db.cursor(), "INSERT INTO contacts VALUES %s ON CONFLICT (id) DO UPDATE SET " + changes, batch, page_size=BATCH)
            db.commit()


main(*sys.argv[1:])
