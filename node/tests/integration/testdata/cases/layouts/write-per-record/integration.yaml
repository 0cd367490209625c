version: 1
name: orders
source:
  channel: {transport: file, connection: inbox}
  format: json
targets:
  - name: file
    connection: out
    file:
      name: "{id}.csv"
      format: csv
      per: record
      delimiter: ";"
      layout:
        - {name: head, starts: H, once: true, columns: [{name: id}]}
        - {name: box, starts: B, columns: [{name: code}, {name: items, total: {op: count, from: item}}]}
        - {name: item, starts: I, under: box, columns: [{name: sku}, {name: price}]}
        - {name: end, starts: T, once: true, columns: [{name: price, total: {op: sum, from: item.price}}]}
    fields:
      - {to: head.id, value: id}
      - {to: "box[].code", value: "boxes[].code"}
      - {to: "item[].sku", value: "boxes[].items[].sku"}
      - {to: "item[].price", value: "boxes[].items[].price", type: decimal, write: comma}
