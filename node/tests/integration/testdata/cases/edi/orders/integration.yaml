version: 1
name: orders
source:
  channel: {transport: file, connection: inbox}
  format: edifact
  message_type: ORDERS
  layout: [{name: NAD}, {name: LIN}, {name: UNS, once: true}]
steps:
  - {name: buyer, list: {from: "NAD[]", where: {field: "NAD[].NAD-1", is: equal, value: BY}, pick: only}}
  - {name: due, list: {from: "DTM[]", where: {field: "DTM[].DTM-1.1", is: equal, value: "2"}, pick: only}}
targets:
  - name: orders
    connection: db
    sql: {driver: postgres, table: orders, mode: upsert, key: id}
    fields:
      - {to: id, value: BGM-2.1}
      - {to: sender, value: $parent.UNB-2.1}
      - {to: buyer, value: $buyer.NAD-4.1}
      - {to: due, value: $due.DTM-1.2, type: date}
  - name: items
    connection: db
    each: LIN[]
    sql: {driver: postgres, table: items, mode: replace, key: id}
    fields:
      - {to: id, value: BGM-2.1}
      - {to: sku, value: "LIN[].LIN-3.1"}
      - {to: qty, value: "LIN[].QTY-1.2", type: decimal}
