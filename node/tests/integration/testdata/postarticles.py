"""Sends each active article of a stock list to an API. Unlike an integration, it stores no progress."""

import csv
import datetime
import decimal
import http.client
import json
import sys

api = http.client.HTTPConnection(sys.argv[1])
with open(sys.argv[2], encoding="utf-8", newline="") as file:
    for row in csv.DictReader(file, delimiter=";"):
        if row["status"] == "deleted":
            continue
        qty, price = int(row["qty"]), decimal.Decimal(row["price"].replace(",", "."))
        day, month, year = map(int, row["day"].split("."))
        article = {
            "sku": row["sku"].strip(),
            "name": row["name"].strip(),
            "qty": qty,
            "price": float(price),
            "day": str(datetime.date(year, month, day)),
            "worth": float(qty * price),
        }
        api.request("POST", "/articles", json.dumps(article).encode(), {"Content-Type": "application/json"})
        response = api.getresponse()
        response.read()
        if response.status != 204:
            sys.exit(f"got the status {response.status}")
