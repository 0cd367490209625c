version: 1
name: observations
source:
  channel: {transport: tcp, tcp: {framing: mllp}}
  format: hl7
steps:
  - {name: code, each: 'OBX[]', compute: {op: upper, args: ['OBX[].OBX-3.1']}}
targets:
  - name: observations
    connection: db
    sql: {driver: sqlite, table: observations, mode: upsert, key: [code], create: true}
    each: OBX[]
    when: {field: 'OBX[].OBX-3.1', is: not_equal, value: skip}
    fields:
      - {to: code, value: 'OBX[].$code'}
      - {to: patient, value: PID-3.1}
      - {to: placer, value: {from: ORC-2, default: '-'}}
      - {to: panel, value: {from: 'OBR[].OBR-4', default: '-'}}
      - {to: note, value: {from: NTE-3, default: '-'}}
  - name: panels
    connection: db
    sql: {driver: sqlite, table: panels, mode: upsert, key: [panel], create: true}
    each: OBR[]
    fields:
      - {to: panel, value: 'OBR[].OBR-4'}
      - {to: total, value: {op: sum, args: ['OBX[].OBX-5']}}
      - {to: second, value: 'OBX[2]-5'}
