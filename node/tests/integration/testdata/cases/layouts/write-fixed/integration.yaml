version: 1
name: stock
on_invalid: reject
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
      line_end: crlf
      layout:
        - {name: head, starts: "00", once: true, columns: [{name: site, width: 4}, {name: lines, width: 3, total: {op: count}}]}
        - {name: item, starts: "10", columns: [{name: label, width: 8}, {width: 1}, {name: kg, width: 6, decimals: 3}, {name: day, width: 8}]}
        - {name: end, starts: "99", once: true, columns: [{name: kg, width: 7, sign: trailing, total: {op: sum, from: item.kg}}]}
    fields:
      - {to: head.site, value: {constant: W1}}
      - {to: item.label, value: Name}
      - {to: item.kg, value: Weight}
      - {to: item.day, value: Day, type: date, write: yyyyMMdd}
