# Generated from integration.yaml. Checksum: dde9471205e2ae3c
kind: job
name: reminders
spec:
  enabled: false
  interval: 1h
  retries: 5
  service: reminders.run
  timeout: 6h
  zone: UTC
