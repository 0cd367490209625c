# Scheduled jobs. "signalbox jobs" shows their status.

kind: job
name: demo.orders.report
spec:
  description: Records the number of orders every five minutes.
  service: orders.report
  cron: "*/5 * * * *"
  lost: again # a unique column rejects a second row for the same run
---
kind: job
name: demo.rates.tidy
spec:
  description: Deletes old rates every night (Warsaw time).
  service: rates.tidy
  payload: {days: 400}
  cron: "30 2 * * *"
  zone: Europe/Warsaw
  lost: again # deleting twice does no harm
