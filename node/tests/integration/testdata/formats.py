"""Does the work of formats.yaml or formatsorders.yaml, as a short script would.

Arguments: the two formats, the input, and the file to write. The input of a query is its connection's settings as JSON.
"""
import csv
import datetime
import decimal
import json
import sys
from xml.etree import ElementTree
from xml.sax import saxutils

COLUMNS = ["sku", "name", "qty", "price", "day", "worth"]
ORDER_COLUMNS = ["order", "customer", "day", "sku", "qty", "worth"]


def elements(path, tag):
    for _, element in ElementTree.iterparse(path):
        if element.tag == tag:
            yield element
            element.clear()


def records(source, path):
    if source == "xml":
        return ({field.tag: field.text for field in article} for article in elements(path, "article"))
    file = open(path, encoding="utf-8", newline="")
    if source == "csv":
        return csv.DictReader(file)
    decode = json.JSONDecoder(parse_float=decimal.Decimal).decode
    return decode(file.read()) if source == "json" else map(decode, file)


def articles(source, path):
    for r in records(source, path):
        if r["status"] != "deleted":
            qty, price = int(r["qty"]), decimal.Decimal(r["price"])
            yield r["sku"].strip(), r["name"].strip(), qty, price, datetime.date.fromisoformat(r["day"]), qty * price


def query(settings):
    import psycopg2

    rows = psycopg2.connect(**json.loads(settings)).cursor("articles")
    rows.execute("SELECT * FROM articles ORDER BY sku")
    return ((sku.strip(), name.strip(), qty, price, day, qty * price) for sku, name, qty, price, day, status in rows if status != "deleted")


def order_lines(path):
    for order in elements(path, "order"):
        if order.findtext("status") == "deleted":
            continue
        head = order.get("number"), order.findtext("customer/name").strip(), datetime.date.fromisoformat(order.findtext("day"))
        for line in order.find("lines"):
            qty = int(line.findtext("qty"))
            yield *head, line.findtext("sku").strip(), qty, qty * decimal.Decimal(line.findtext("price"))


def documents(rows):
    encode = json.JSONEncoder(ensure_ascii=False, separators=(",", ":")).encode
    for sku, name, qty, price, day, worth in rows:
        yield encode({"sku": sku, "name": name, "qty": qty, "price": float(price), "day": day.isoformat(), "worth": float(worth)})


def write(target, file, columns, rows):
    if target == "csv":
        table = csv.writer(file)
        table.writerow(columns)
        table.writerows(rows)
    elif target == "jsonl":
        file.writelines(document + "\n" for document in documents(rows))
    elif target == "json":
        file.write("[" + ",".join(documents(rows)) + "]\n")
    else:
        file.write('<?xml version="1.0" encoding="UTF-8"?>\n<records>\n')
        for row in rows:
            file.write("<record>" + "".join(f"<{name}>{saxutils.escape(str(value))}</{name}>" for name, value in zip(columns, row)) + "</record>\n")
        file.write("</records>\n")


def main(source, target, path, result):
    with open(result, "w", encoding="utf-8", newline="") as file:
        if source == "orders":
            write(target, file, ORDER_COLUMNS, order_lines(path))
        else:
            write(target, file, COLUMNS, query(path) if source == "query" else articles(source, path))


main(*sys.argv[1:])
