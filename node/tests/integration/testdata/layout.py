"""Does the work of layout.yaml, as a short script would.

Arguments: the file to read, and the one to write.
"""
import csv
import decimal
import sys


def main(source, result):
    count, total, selected = 0, 0, []
    for line in open(source, encoding="utf-8"):
        if line.startswith("10"):
            sku, name, qty, price = line[2:14].strip(), line[14:64].strip(), int(line[64:71]), int(line[82] + line[71:82])
            item = (sku, name, decimal.Decimal(price).scaleb(-2), line[83:91].strip(), line[91:99].strip())
            count, total = count + 1, total + price
            if qty == 7:
                selected.append(item[:3])
        elif line.startswith("99") and (int(line[2:11]), int(line[11:26])) != (count, total):
            sys.exit("wrong totals")
    with open(result, "w", encoding="utf-8", newline="") as file:
        csv.writer(file).writerows([("sku", "name", "price"), *selected])


main(*sys.argv[1:])
