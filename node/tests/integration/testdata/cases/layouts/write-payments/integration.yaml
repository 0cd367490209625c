version: 1
name: payments
source:
  channel: {transport: file, connection: inbox}
  format: csv
  decimal: point
targets:
  - name: file
    connection: out
    file:
      name: "{$meta.stem}.txt"
      format: fixed
      layout:
        - {name: head, starts: "1", once: true, columns: [{name: bank, width: 4}]}
        - {name: entry, starts: "6", columns: [{name: code, width: 3, decimals: 0}, {name: bank, width: 4}, {name: amount, width: 6, decimals: 2, sign: none}]}
        - name: end
          starts: "9"
          once: true
          columns:
            - {name: blocks, width: 2, total: {op: blocks}}
            - {name: credits, width: 2, total: {op: count, from: entry, by: code, include: ["22", "32"]}}
            - {name: hash, width: 4, total: {op: sum, from: entry.bank, last_digits: true}}
            - {name: debit, width: 7, total: {op: sum, from: entry.amount, by: code, include: ["27"]}}
            - {name: credit, width: 7, total: {op: sum, from: entry.amount, by: code, include: ["22", "32"]}}
            - {name: net, width: 7, total: {op: sum, from: entry.amount, by: code, include: ["22", "32"], subtract: ["27"]}}
        - {name: padding, starts: "99999", pad_to: 4, columns: [{width: 3, fill: "9"}]}
    fields:
      - {to: head.bank, value: {constant: "1000"}}
      - {to: entry.code, value: Code}
      - {to: entry.bank, value: Bank}
      - {to: entry.amount, value: Amount}
