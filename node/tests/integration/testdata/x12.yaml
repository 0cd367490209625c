version: 1
name: x12
source:
  channel: {transport: file, connection: inbox, file: {pattern: '*.csv', settle: 0s, every: 100ms}}
  format: x12
  layout: [{name: N1}, {name: PO1}, {name: CTT}]
targets:
  - name: file
    connection: out
    file: {name: 'result-{$meta.run}', format: csv, for: program}
    each: PO1[]
    fields: [{to: order, value: BEG-3}, {to: sku, value: "PO1[].PO1-7"}, {to: qty, value: "PO1[].PO1-2", type: integer}, {to: price, value: "PO1[].PO1-4", type: decimal}]
