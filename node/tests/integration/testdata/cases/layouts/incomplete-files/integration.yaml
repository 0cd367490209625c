version: 1
name: stock
source:
  channel: {transport: file, connection: inbox}
  format: fixed
  records: item[]
  layout:
    - {name: head, starts: "00", once: true, columns: [{name: site, width: 4}]}
    - {name: item, starts: "10", columns: [{name: sku, width: 4}, {name: kg, width: 7, decimals: 2, sign: trailing}, {name: bins, width: 2, decimals: 0}, {name: label, width: 8}]}
    - {name: end, starts: "99", once: true, columns: [{name: lines, width: 3, total: {op: count, from: item}}, {name: kg, width: 8, total: {op: sum, from: item.kg}}]}
targets:
  - name: stock
    connection: db
    sql: {driver: postgres, table: stock, mode: insert}
    fields:
      - {to: site, value: $parent.head.site}
      - {to: sku, value: sku}
      - {to: kg, value: kg, type: decimal}
      - {to: bins, value: bins, type: integer}
      - {to: label, value: label}
      - {to: counted, value: $parent.end.lines, type: integer}
