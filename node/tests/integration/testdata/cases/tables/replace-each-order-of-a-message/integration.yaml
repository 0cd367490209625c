version: 1
name: results
source:
  channel: {transport: file, connection: inbox}
  format: hl7
targets:
  - name: results
    connection: db
    each: OBX[]
    sql: {driver: postgres, table: results, mode: replace, key: order_no}
    fields:
      - {to: order_no, value: OBR-3.1}
      - {to: code, value: 'OBX[].OBX-3.1'}
