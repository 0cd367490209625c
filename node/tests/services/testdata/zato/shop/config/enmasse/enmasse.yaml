security:
  - {name: shop, type: basic_auth, username: shop, password: planted-password}
channel_rest:
  - {name: orders, url_path: /orders, method: POST, service: api.order-api.create-order, security: shop}
  - {name: order, url_path: "/orders/{order_id}", service: shop.order}
  - {name: stats, url_path: /stats, service: api.misc.stats}
  - {name: relay, url_path: /relay, service: api.misc.relay}
  - {name: raw, url_path: /raw, service: api.misc.raw, data_format: ""}
  - {name: mail, url_path: /mail, service: api.misc.mail}
outgoing_rest:
  - {name: CRM/customers, host: "${CRM_HOST}", url_path: "/customers/{id}"}
sql:
  - {name: orders, type: sqlite, db_name: orders.db}
scheduler:
  - {name: sweep, service: api.misc.sweep, job_type: interval_based, seconds: 1, extra: '{"limit": 10}'}
