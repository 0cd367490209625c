version: 1
name: reminders
source:
  job: {enabled: false, interval: 1h}
  query: {connection: keep.db, sql: "SELECT column1 AS no FROM (VALUES ('R1'), ('R2'), ('R3'), ('R4'), ('R5')) ORDER BY 1"}
order: listed
targets:
  - name: api
    connection: keep.partner
    http: {method: POST, path: /reminders, error_response: reject}
    fields: [{to: json.no, value: "no"}]
