version: 1
name: export
source:
  job: {at: '2099-01-01 00:00', retries: 0}
  query: {connection: db, sql: 'SELECT id, item FROM orders WHERE done = 0 ORDER BY id'}
keys: {order: id}
targets: []
