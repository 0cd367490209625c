version: 1
name: stock
source:
  channel: {transport: file, connection: inbox}
  format: csv
steps:
  - name: rest
    compute: {expression: "(() => { let n = Number(record.qty); while (n !== 0) n -= 2; return n; })()"}
targets:
  - name: stock
    connection: db
    sql: {driver: postgres, table: stock, mode: upsert, key: sku}
    fields:
      - {to: sku, value: sku}
      - {to: rest, value: $rest, type: integer}
