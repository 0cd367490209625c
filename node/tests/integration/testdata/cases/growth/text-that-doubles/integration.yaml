name: prices
source: {channel: {transport: file, connection: inbox}, format: csv, decimal: comma}
steps:
  - {name: s0, compute: price}
  - {name: s1, compute: {op: join, args: [{constant: "-"}, $s0, $s0]}}
  - {name: s2, compute: {op: join, args: [{constant: "-"}, $s1, $s1]}}
  - {name: s3, compute: {op: join, args: [{constant: "-"}, $s2, $s2]}}
  - {name: s4, compute: {op: join, args: [{constant: "-"}, $s3, $s3]}}
  - {name: s5, compute: {op: join, args: [{constant: "-"}, $s4, $s4]}}
  - {name: s6, compute: {op: join, args: [{constant: "-"}, $s5, $s5]}}
  - {name: s7, compute: {op: join, args: [{constant: "-"}, $s6, $s6]}}
  - {name: s8, compute: {op: join, args: [{constant: "-"}, $s7, $s7]}}
  - {name: s9, compute: {op: join, args: [{constant: "-"}, $s8, $s8]}}
  - {name: s10, compute: {op: join, args: [{constant: "-"}, $s9, $s9]}}
  - {name: s11, compute: {op: join, args: [{constant: "-"}, $s10, $s10]}}
  - {name: s12, compute: {op: join, args: [{constant: "-"}, $s11, $s11]}}
  - {name: s13, compute: {op: join, args: [{constant: "-"}, $s12, $s12]}}
  - {name: s14, compute: {op: join, args: [{constant: "-"}, $s13, $s13]}}
  - {name: s15, compute: {op: join, args: [{constant: "-"}, $s14, $s14]}}
  - {name: s16, compute: {op: join, args: [{constant: "-"}, $s15, $s15]}}
  - {name: s17, compute: {op: join, args: [{constant: "-"}, $s16, $s16]}}
  - {name: s18, compute: {op: join, args: [{constant: "-"}, $s17, $s17]}}
  - {name: s19, compute: {op: join, args: [{constant: "-"}, $s18, $s18]}}
  - {name: s20, compute: {op: join, args: [{constant: "-"}, $s19, $s19]}}
  - {name: s21, compute: {op: join, args: [{constant: "-"}, $s20, $s20]}}
  - {name: s22, compute: {op: join, args: [{constant: "-"}, $s21, $s21]}}
  - {name: s23, compute: {op: join, args: [{constant: "-"}, $s22, $s22]}}
  - {name: s24, compute: {op: join, args: [{constant: "-"}, $s23, $s23]}}
  - {name: s25, compute: {op: join, args: [{constant: "-"}, $s24, $s24]}}
  - {name: s26, compute: {op: join, args: [{constant: "-"}, $s25, $s25]}}
  - {name: s27, compute: {op: join, args: [{constant: "-"}, $s26, $s26]}}
  - {name: s28, compute: {op: join, args: [{constant: "-"}, $s27, $s27]}}
  - {name: s29, compute: {op: join, args: [{constant: "-"}, $s28, $s28]}}
  - {name: s30, compute: {op: join, args: [{constant: "-"}, $s29, $s29]}}
  - {name: s31, compute: {op: join, args: [{constant: "-"}, $s30, $s30]}}
  - {name: s32, compute: {op: join, args: [{constant: "-"}, $s31, $s31]}}
  - {name: s33, compute: {op: join, args: [{constant: "-"}, $s32, $s32]}}
  - {name: s34, compute: {op: join, args: [{constant: "-"}, $s33, $s33]}}
  - {name: s35, compute: {op: join, args: [{constant: "-"}, $s34, $s34]}}
  - {name: s36, compute: {op: join, args: [{constant: "-"}, $s35, $s35]}}
  - {name: s37, compute: {op: join, args: [{constant: "-"}, $s36, $s36]}}
  - {name: s38, compute: {op: join, args: [{constant: "-"}, $s37, $s37]}}
  - {name: s39, compute: {op: join, args: [{constant: "-"}, $s38, $s38]}}
  - {name: s40, compute: {op: join, args: [{constant: "-"}, $s39, $s39]}}
targets:
  - name: api
    connection: api
    http: {method: POST, path: /prices}
    fields: [{to: json.price, value: $s40}]
