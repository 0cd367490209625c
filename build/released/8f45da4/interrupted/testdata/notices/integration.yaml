version: 1
name: notices
source: {channel: {transport: file, connection: notices.in, max_wait: 87600h, file: {pattern: "*.csv", oldest_first: true, settle: 0s, every: 1s}}, format: csv, decimal: point}
order: listed
targets:
  - name: mail
    connection: keep.outbox
    mail: {to: "{To}", cc: "{Copy}", subject: "Notice {No}", text: "Notice {No} is due."}
