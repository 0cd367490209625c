version: 1
name: payments
source:
  channel: {transport: file, connection: inbox}
  format: fixed
  layout:
    - {name: entry, starts: "6", pad_to: 10, columns: [{name: code, width: 2}, {name: amount, width: 6}]}
    - name: end
      starts: "9"
      once: true
      columns:
        - {name: a, width: 7, total: {op: sum, from: entry.amount, by: kind, include: ["1"]}}
        - {name: b, width: 7, total: {op: sum, from: entry.amount, by: code}}
        - {name: c, width: 7, total: {op: sum, from: entry.amount, by: code, include: ["01"], subtract: ["1"]}}
        - {name: d, width: 7, total: {op: count, include: ["1"]}}
targets:
  - name: file
    connection: out
    file:
      name: a.txt
      format: fixed
      layout:
        - {name: end, starts: "9", once: true, columns: [{name: site, width: 4}, {name: n, width: 2, total: {op: blocks}}]}
    fields: [{to: end.site, value: {constant: W1}}]
