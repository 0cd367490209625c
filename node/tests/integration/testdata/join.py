"""Does the work of join.yaml, as a short script would.

Arguments: the articles, their stock, and the file to write.
"""
import csv
import decimal
import sys


def rows(path):
    return csv.DictReader(open(path, encoding="utf-8", newline=""))


def main(articles, stock_file, result):
    stock = {row["Article"]: row for row in rows(stock_file)}
    matched = set()
    with open(result, "w", encoding="utf-8", newline="") as file:
        out = csv.writer(file)
        out.writerow(["sku", "name", "price", "bin", "stock"])
        for article in rows(articles):
            found = ["", ""]
            if row := stock.get(article["sku"]):
                matched.add(article["sku"])
                found = [row["Bin"], int(row["Quantity"])]
            out.writerow([article["sku"], article["name"], decimal.Decimal(article["price"]), *found])
        for sku, row in stock.items():
            if sku not in matched:
                out.writerow([sku, "", "", row["Bin"], int(row["Quantity"])])


main(*sys.argv[1:])
