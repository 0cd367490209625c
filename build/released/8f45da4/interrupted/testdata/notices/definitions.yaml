# Generated from integration.yaml. Checksum: 60751f331d1e99bd
kind: channel
name: notices
spec:
  body: blob
  connection: notices.in
  file:
    every: 1s
    oldest_first: true
    pattern: "*.csv"
    settle: 0s
  max_wait: 87600h
  service: notices.run
  timeout: 6h
  transport: file
