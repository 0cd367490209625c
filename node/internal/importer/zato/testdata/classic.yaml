---
channel_plain_http:
- cache_expiry: 0
  cache_id: null
  connection: channel
  content_type: ''
  data_encoding: utf-8
  data_format: json
  has_rbac: false
  host: ''
  id: 98
  is_active: true
  is_internal: false
  is_rate_limit_active: true
  match_slash: true
  merge_url_params_req: 'True'
  method: ''
  name: /bank/accounts/{account}
  params_pri: channel-params-over-msg
  ping_method: HEAD
  pool_size: 20
  rate_limit_def: '*=60/m'
  sec_def: bank.branch
  sec_use_rbac: false
  security_id: 12
  serialization_type: string
  service: bank.account.get
  service_name: bank.account.get
  timeout: 10
  transport: plain_http
  url_params_pri: qs-over-path
  url_path: /bank/accounts/{account}
- connection: channel
  is_active: true
  is_internal: false
  merge_url_params_req: true
  name: bank.raw
  sec_def: zato-no-security
  service: bank.raw
  transport: plain_http
  url_path: /bank/raw
- connection: channel
  has_rbac: true
  name: bank.roles
  sec_def: zato-no-security
  service: bank.raw
  transport: plain_http
  url_path: /bank/roles
- connection: channel
  http_accept: application/xml
  name: bank.raw.xml
  sec_def: zato-no-security
  service: bank.raw
  transport: plain_http
  url_path: /bank/raw
- name: bank.office
  is_rate_limit_active: true
  rate_limit_def: |
    192.0.2.0/24=*  # the office
    198.51.100.1=10/h
  sec_def: bank.key
  service: bank.raw
  url_path: /bank/office

def_sec:
- id: 12
  is_active: true
  name: bank.branch
  password: planted-branch-1
  realm: Bank
  type: basic_auth
  username: branch
- id: 13
  is_active: true
  name: bank.key
  type: apikey
  username: HTTP_X_BANK_KEY
  password: planted-bank-key
- name: bank.wss
  type: wss
  username: soap
  password: planted-wss-1
- name: bank/branch
  type: basic_auth
  username: slash
  password: zato+secret://gAAAAABplanted

outconn_plain_http:
- connection: outgoing
  host: https://clearing.example
  is_active: false
  name: clearing
  ping_method: DELETE
  pool_size: 20
  sec_def: bank.branch
  serialization_type: string
  timeout: '15'
  transport: plain_http
  url_path: /v1
- host: ftp://files.example
  name: wrong
  sec_def: zato-no-security
  url_path: /

outconn_soap:
- name: rates
  host: https://rates.example
  url_path: /soap

outconn_sql:
- db_name: bank
  engine: postgresql+pg8000
  engine_display_name: PostgreSQL
  extra: ''
  host: pg.bank.example
  is_active: true
  name: clearing
  password: planted-pg-1
  pool_size: 1
  port: 5432
  username: bank
- db_name: /var/lib/bank/cache.db
  engine: sqlite
  host: ''
  name: cache
  pool_size: 0
  username: ''

scheduler:
- file://parts/job.json

web_socket:
- name: prices
  address: ws://0.0.0.0:33100/prices
  service: bank.prices
