name: prices
source: {channel: {transport: file, connection: inbox}, format: csv, decimal: comma}
steps:
  - {name: s0, compute: price}
  - {name: s1, compute: {op: if, if: {field: clean, is: equal, value: Y}, args: [{op: replace, args: [$s0, {constant: "(1)"}]}, $s0]}}
  - {name: s2, compute: {op: if, if: {field: clean, is: equal, value: Y}, args: [{op: replace, args: [$s1, {constant: "(2)"}]}, $s1]}}
  - {name: s3, compute: {op: if, if: {field: clean, is: equal, value: Y}, args: [{op: replace, args: [$s2, {constant: "(3)"}]}, $s2]}}
  - {name: s4, compute: {op: if, if: {field: clean, is: equal, value: Y}, args: [{op: replace, args: [$s3, {constant: "(4)"}]}, $s3]}}
  - {name: s5, compute: {op: if, if: {field: clean, is: equal, value: Y}, args: [{op: replace, args: [$s4, {constant: "(5)"}]}, $s4]}}
  - {name: s6, compute: {op: if, if: {field: clean, is: equal, value: Y}, args: [{op: replace, args: [$s5, {constant: "(6)"}]}, $s5]}}
  - {name: s7, compute: {op: if, if: {field: clean, is: equal, value: Y}, args: [{op: replace, args: [$s6, {constant: "(7)"}]}, $s6]}}
  - {name: s8, compute: {op: if, if: {field: clean, is: equal, value: Y}, args: [{op: replace, args: [$s7, {constant: "(8)"}]}, $s7]}}
  - {name: s9, compute: {op: if, if: {field: clean, is: equal, value: Y}, args: [{op: replace, args: [$s8, {constant: "(9)"}]}, $s8]}}
  - {name: s10, compute: {op: if, if: {field: clean, is: equal, value: Y}, args: [{op: replace, args: [$s9, {constant: "(10)"}]}, $s9]}}
  - {name: s11, compute: {op: if, if: {field: clean, is: equal, value: Y}, args: [{op: replace, args: [$s10, {constant: "(11)"}]}, $s10]}}
  - {name: s12, compute: {op: if, if: {field: clean, is: equal, value: Y}, args: [{op: replace, args: [$s11, {constant: "(12)"}]}, $s11]}}
  - {name: s13, compute: {op: if, if: {field: clean, is: equal, value: Y}, args: [{op: replace, args: [$s12, {constant: "(13)"}]}, $s12]}}
  - {name: s14, compute: {op: if, if: {field: clean, is: equal, value: Y}, args: [{op: replace, args: [$s13, {constant: "(14)"}]}, $s13]}}
  - {name: s15, compute: {op: if, if: {field: clean, is: equal, value: Y}, args: [{op: replace, args: [$s14, {constant: "(15)"}]}, $s14]}}
  - {name: s16, compute: {op: if, if: {field: clean, is: equal, value: Y}, args: [{op: replace, args: [$s15, {constant: "(16)"}]}, $s15]}}
  - {name: s17, compute: {op: if, if: {field: clean, is: equal, value: Y}, args: [{op: replace, args: [$s16, {constant: "(17)"}]}, $s16]}}
  - {name: s18, compute: {op: if, if: {field: clean, is: equal, value: Y}, args: [{op: replace, args: [$s17, {constant: "(18)"}]}, $s17]}}
  - {name: s19, compute: {op: if, if: {field: clean, is: equal, value: Y}, args: [{op: replace, args: [$s18, {constant: "(19)"}]}, $s18]}}
  - {name: s20, compute: {op: if, if: {field: clean, is: equal, value: Y}, args: [{op: replace, args: [$s19, {constant: "(20)"}]}, $s19]}}
  - {name: s21, compute: {op: if, if: {field: clean, is: equal, value: Y}, args: [{op: replace, args: [$s20, {constant: "(21)"}]}, $s20]}}
  - {name: s22, compute: {op: if, if: {field: clean, is: equal, value: Y}, args: [{op: replace, args: [$s21, {constant: "(22)"}]}, $s21]}}
  - {name: s23, compute: {op: if, if: {field: clean, is: equal, value: Y}, args: [{op: replace, args: [$s22, {constant: "(23)"}]}, $s22]}}
  - {name: s24, compute: {op: if, if: {field: clean, is: equal, value: Y}, args: [{op: replace, args: [$s23, {constant: "(24)"}]}, $s23]}}
  - {name: s25, compute: {op: if, if: {field: clean, is: equal, value: Y}, args: [{op: replace, args: [$s24, {constant: "(25)"}]}, $s24]}}
  - {name: s26, compute: {op: if, if: {field: clean, is: equal, value: Y}, args: [{op: replace, args: [$s25, {constant: "(26)"}]}, $s25]}}
  - {name: s27, compute: {op: if, if: {field: clean, is: equal, value: Y}, args: [{op: replace, args: [$s26, {constant: "(27)"}]}, $s26]}}
  - {name: s28, compute: {op: if, if: {field: clean, is: equal, value: Y}, args: [{op: replace, args: [$s27, {constant: "(28)"}]}, $s27]}}
  - {name: s29, compute: {op: if, if: {field: clean, is: equal, value: Y}, args: [{op: replace, args: [$s28, {constant: "(29)"}]}, $s28]}}
  - {name: s30, compute: {op: if, if: {field: clean, is: equal, value: Y}, args: [{op: replace, args: [$s29, {constant: "(30)"}]}, $s29]}}
targets:
  - name: api
    connection: api
    http: {method: POST, path: /prices}
    fields: [{to: json.price, value: $s30, type: decimal}]
