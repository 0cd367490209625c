version: 1
name: download
source:
  job: {retries: 1}
  request: {connection: api, path: /export.csv}
  format: csv
targets:
  - name: partner
    connection: other
    http: {method: POST, path: /prices}
    fields: [{to: query.sku, value: sku}]
