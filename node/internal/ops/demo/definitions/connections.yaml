# The demo's two external systems: a database and a partner's REST API.
# Services refer to them by name; addresses and timeouts are configured here.

kind: outgoing
name: demo.db
spec:
  description: Rates and orders, in the SQLite file demo.sqlite in the node's data folder.
  type: sql
  driver: sqlite
  database: demo.sqlite
  init: # run when the connection is first opened; they must be idempotent
  - |
    CREATE TABLE IF NOT EXISTS rate (
      day      TEXT NOT NULL,
      currency TEXT NOT NULL,
      rate     TEXT NOT NULL,
      PRIMARY KEY (day, currency)
    )
  - |
    CREATE TABLE IF NOT EXISTS orders (
      id          TEXT NOT NULL PRIMARY KEY,
      ordered_on  TEXT NOT NULL,
      buyer       TEXT NOT NULL,
      currency    TEXT NOT NULL,
      total       TEXT NOT NULL,
      total_eur   TEXT NOT NULL,
      rate_day    TEXT NOT NULL,
      shipment_id TEXT NOT NULL,
      eta         TEXT NOT NULL,
      fingerprint TEXT NOT NULL,
      created_at  TEXT NOT NULL
    )
  - |
    CREATE TABLE IF NOT EXISTS order_line (
      order_id TEXT NOT NULL REFERENCES orders (id),
      line     INTEGER NOT NULL,
      sku      TEXT NOT NULL,
      name     TEXT NOT NULL,
      quantity TEXT NOT NULL,
      price    TEXT NOT NULL,
      total    TEXT NOT NULL,
      PRIMARY KEY (order_id, line)
    )
  - |
    CREATE TABLE IF NOT EXISTS report (
      run       TEXT NOT NULL PRIMARY KEY,
      planned   TEXT NOT NULL,
      orders    INTEGER NOT NULL,
      total_eur TEXT NOT NULL
    )
  # Sample data, so that every channel can be called first.
  - |
    INSERT INTO rate (day, currency, rate)
    SELECT * FROM (VALUES ('2025-11-19', 'USD', '1.15'), ('2025-11-19', 'GBP', '0.88'), ('2025-11-19', 'PLN', '4.24'))
    WHERE NOT EXISTS (SELECT 1 FROM rate)
  - |
    INSERT OR IGNORE INTO orders (id, ordered_on, buyer, currency, total, total_eur, rate_day, shipment_id, eta, fingerprint, created_at)
    VALUES ('SAMPLE-1', '2025-11-19', 'Example Ltd', 'EUR', '25.00', '25.00', '2025-11-19', 'sample', '2025-11-24', 'sample', '2025-11-19T12:00:00Z')
  - |
    INSERT OR IGNORE INTO order_line (order_id, line, sku, name, quantity, price, total)
    VALUES ('SAMPLE-1', 1, 'DIM-1', 'Dimmer', '2', '12.50', '25.00')
---
kind: outgoing
name: demo.partner
spec:
  description: The freight forwarder that ships orders. signalbox up --demo runs a mock of it.
  type: http
  url: "{{.PartnerURL}}"
  timeout: 2s
  retries: 2
  breaker: {failures: 5, open_for: 10s}
  ping_method: GET
  ping_path: /v1/health
  allow: [127.0.0.0/8, "::1/128"] # the mock runs on this host, and loopback addresses are blocked by default
