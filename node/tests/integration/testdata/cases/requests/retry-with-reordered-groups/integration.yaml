version: 1
name: statements
source:
  job: {retries: 1}
  query: {connection: db, sql: 'SELECT customer, invoice FROM due ORDER BY place'}
steps:
  - group: {by: [customer]}
targets:
  - name: api
    connection: api
    http: {method: POST}
    fields:
      - {to: 'json.invoices[]', value: '$rows[].invoice'}
