version: 1
name: stock
source:
  channel: {transport: file, connection: inbox}
  format: fixed
  records: items[]
  layout:
    - {name: item, starts: "1", under: head, columns: [{name: kg}, {name: n, width: 2, total: {op: count}}]}
    - {name: note, starts: "1", columns: [{name: a.b, width: 1, fill: "7"}]}
    - {name: end, starts: "9", once: true, columns: [{name: kg, width: 4, total: {op: sum, from: item.weight}}]}
targets:
  - name: file
    connection: out
    file:
      name: a.txt
      format: fixed
      layout:
        - {name: head, starts: "0", once: true, columns: [{name: site, width: 4}, {name: n, width: 2, total: {op: count}}]}
    fields: [{to: head.site, value: "item[].kg"}, {to: head.n, value: 1}, {to: head.other, value: 1}]
