version: 1
name: orders
source:
  channel: {transport: file, connection: inbox}
  format: csv
  decimal: comma
  records: order[].item[]
  layout:
    - {name: head, starts: H, once: true, columns: [{name: shop}]}
    - {name: order, starts: O, columns: [{name: number}]}
    - {name: item, starts: I, under: order, columns: [{name: sku}, {name: amount}]}
    - {name: sum, starts: S, under: order, once: true, columns: [{name: amount, total: {op: sum, from: item.amount}}]}
    - {name: end, starts: T, once: true, columns: [{name: lines, total: {op: count}}]}
targets:
  - name: file
    connection: out
    file: {name: items.csv, format: csv}
    fields:
      - {to: shop, value: $parent.$parent.head.shop}
      - {to: order, value: $parent.number}
      - {to: sku, value: sku}
      - {to: amount, value: amount, type: decimal}
      - {to: of, value: $parent.sum.amount, type: decimal}
