version: 1
name: move
source:
  channel: {transport: file, connection: inbox}
  format: bytes
targets:
  - name: copy
    connection: out
    file: {name: '{$meta.file}', format: bytes}
    unchanged: true
