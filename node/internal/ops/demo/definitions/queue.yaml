# Queued orders: accepted at once, and processed when the partner is available.

kind: channel
name: demo.orders.queue
spec:
  description: Validates an order and stores it in the topic demo.orders.
  method: POST
  path: /demo/queue
  service: orders.queue
  track: {order: number} # of JSON; the service tracks the number of a UBL order
  status: 202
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
name: demo.orders.queued
spec:
  description: Processes queued orders. They wait while the partner is down.
  transport: topic
  topic: {name: demo.orders}
  service: orders.create
  max_in_flight: 4
