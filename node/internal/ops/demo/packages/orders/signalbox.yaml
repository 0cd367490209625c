# Orders: UBL 2.1 or JSON in, priced in euro, sent to the partner, stored.
name: orders
settings:
  database: demo.db
  partner: demo.partner
