version: 1
name: demo-stock
service: demo.stock.load
source:
  channel:
    description: Loads stock lists from CSV files into the table stock.
    transport: file
    connection: demo.inbox
    file: {pattern: "*.csv", settle: 1s, every: 2s}
  format: csv
  decimal: point
  fields:
    - {path: Item, type: text}
    - {path: Name, type: text}
    - {path: Price, type: decimal}
    - {path: Quantity, type: integer}
keys: {item: Item}
steps:
  - name: worth
    compute: {op: multiply, args: [Quantity, Price]}
targets:
  - name: stock
    connection: demo.db
    sql: {driver: sqlite, table: stock, mode: upsert, key: item, create: true}
    fields:
      - {to: item, value: Item, type: text}
      - {to: name, value: Name, type: text}
      - {to: quantity, value: Quantity, type: integer}
      - {to: worth, value: $worth, type: decimal, round: 2}
sample: |
  [
    {"Item": "LAMP-20W", "Name": "LED lamp 20 W", "Price": "14.50", "Quantity": "120"},
    {"Item": "DIM-1", "Name": "Dimmer", "Price": "12.50", "Quantity": "35"},
    {"Item": "CABLE-5M", "Name": "Cable, 5 m", "Price": "3.20", "Quantity": "400"}
  ]
