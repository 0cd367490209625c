# Orders: UBL 2.1 or JSON in, priced in euro, sent to the partner, stored.

kind: channel
name: demo.orders.create
spec:
  description: Accepts a UBL 2.1 Order (XML) or its JSON equivalent.
  method: POST
  path: /demo/orders
  service: orders.create
  track: {order: number} # of JSON; the service tracks the number of a UBL order
  status: 201
  params: separate
  xml:
    root: order
    namespaces:
      ubl: urn:oasis:names:specification:ubl:schema:xsd:Order-2
      cac: urn:oasis:names:specification:ubl:schema:xsd:CommonAggregateComponents-2
      cbc: urn:oasis:names:specification:ubl:schema:xsd:CommonBasicComponents-2
    arrays: [cac:OrderLine]
---
kind: channel
name: demo.orders.get
spec:
  description: One order with its lines and the shipment status from the partner.
  method: GET
  path: /demo/orders/{id}
  service: orders.get
  track: {order: id}
  body: none
  xml: {root: order}
---
kind: channel
name: demo.orders.list
spec:
  description: "The newest orders: /demo/orders?limit=20"
  method: GET
  path: /demo/orders
  service: orders.list
  body: none
  xml: {root: orders}
