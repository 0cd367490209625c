version: 1
name: adt
source:
  channel: {transport: tcp, async: true, nodes: one, tcp: {listen: {var: adt_listen}}}
  format: hl7
keys: {patient: PID-3}
targets:
  - name: lab
    connection: lab
    queue: true
    hl7: {}
    fields:
      - {to: MSH-5, value: {constant: LAB}}
