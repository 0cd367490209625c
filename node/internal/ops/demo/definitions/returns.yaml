# Returns. The service has a deliberate bug; see packages/demo-returns/returns.ts.

kind: channel
name: demo.returns.create
spec:
  description: Records the refund for a returned order.
  method: POST
  path: /demo/returns
  service: demo.returns.create
  status: 201
