version: 1
name: archives
source:
  channel: {transport: file, connection: inbox}
  format: bytes
  entries: "*.txt"
targets:
  - name: files
    connection: out
    file: {name: "{$meta.folder}/{$meta.file}", format: bytes, per: record}
