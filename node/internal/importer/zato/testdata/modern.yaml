# A shop's integration as Zato 3.2 and later write it.
include:
  - parts/extra.yaml

security:

  - name: shop.partner
    type: basic_auth
    username: acme
    password: planted-basic-1
    realm: Shop

  - name: shop.mobile
    type: apikey
    username: mobile-app
    password: Zato_Enmasse_Env.MobileKey

  - name: shop.old-key
    type: apikey
    username: X-Shop-Key
    password: planted-key-22

  - name: shop.no-password
    type: basic_auth
    username: nobody

  - name: carrier.token
    type: bearer_token
    username: shop
    password: planted-client-secret
    auth_endpoint: https://login.carrier.example/token
    grant_type: client_credentials
    extra_fields:
      - audience=shipping

  - name: maps.token
    type: bearer_token
    username: shop
    static_token: planted-static-token
    static_prefix: Token

  - name: staff.tokens
    type: bearer_token
    username: staff
    jwks_url: https://id.shop.example/keys
    issuer: https://id.shop.example
    audience: [shop-api]
    claims:
      - role=staff

  - name: windows.user
    type: ntlm
    username: SHOP\svc
    password: planted-ntlm-1

groups:

  - name: everyone
    members:
      - shop.partner
      - shop.mobile
      - windows.user

channel_rest:

  - name: shop.orders.create
    service: orders.create
    url_path: /shop/orders
    method: POST
    security: shop.partner

  - name: /shop/orders/{order-id}
    service: orders.get
    url_path: /shop/orders/{order-id}
    method: GET
    groups:
      - everyone
    rate_limiting:
      - cidr_list:
          - 10.0.0.0/8
          - 192.0.2.7
        time_range:
          - is_all_day: true
            limit: 100
            limit_unit: minute
            disabled: false
            disallowed: false
    response_cache:
      is_enabled: true
      ttl: 10

  - name: shop.upload
    service: files.upload
    url_path: /shop/files
    data_format: xml
    timeout: 2.5
    is_active: no

  - name: shop.closed
    service: orders.get
    url_path: /shop/closed
    security: windows.user

  - name: shop.guess
    service: orders.get
    url_path: /shop/guess
    security: nobody.knows
    colour: blue

outgoing_rest:

  - name: carrier
    host: https://api.carrier.example/
    url_path: /v2/parcels/{id}
    security: carrier.token

  - name: maps
    host: https://maps.example
    url_path: /geo
    security: maps.token
    timeout: 20
    ping_method: GET
    content_type: application/json

  - name: stock
    host: http://10.20.30.40:8080
    url_path: /
    tls_verify: false
    max_retries: 4
    use_queue: true

  - name: with.password
    host: https://shop:planted-in-url@partner.example
    url_path: /x

  - name: from.environment
    host: ${STOCK_HOST}
    url_path: /api

  - name: not.set
    host: https://{Zato_Enmasse_Env.NOWHERE}:8080
    url_path: /api

sql:

  - name: stock
    type: mysql
    host: db.shop.example
    port: 3306
    db_name: stock?charset=utf8
    username: shop
    password: planted-sql-1
    extra: "connect_timeout=10;pool_recycle=600;ssl_key_password=planted-extra"
    pool_size: 5

  - name: ledger
    type: mssql
    host: db2.shop.example
    db_name: ledger
    username: sa
    password: planted-mssql-1

scheduler:

  - name: shop.nightly
    service: orders.nightly
    job_type: interval_based
    start_date: '2025-01-11 02:00:00'
    days: 1
    on_success_job: shop.report
    on_error_job: shop.gone
    on_error_service: orders.alert
  - name: shop.report
    service: orders.report
    job_type: interval_based
    start_date: 2025-01-11T06:30:00
    weeks: 1
    minutes: 90
    repeats: 10
    timezone: Europe/Warsaw
    jitter_ms: 1500
    max_execution_time_ms: 600000
    on_success_job: shop.nightly
    extra:
      - '{"kind": "weekly",'
      - ' "lines": 5}'
  - name: shop.once
    service: orders.report
    job_type: one_time
    start_date: '2027-01-01T06:00:00'
    is_active: false
    extra: just a text
  - name: shop.never
    service: orders.report
    job_type: interval_based
    start_date: '2027-01-01T06:00:00'
  - name: shop.odd
    service: orders.report
    job_type: cron_style
    cron_definition: '0 25 * * *'

chanel_rest:

  - name: typo
    url_path: /typo
