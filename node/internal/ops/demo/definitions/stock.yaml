# The folder of the integration in integrations/demo-stock.yaml, from which its channel is generated.

kind: outgoing
name: demo.inbox
spec:
  description: The folder from which the integration demo-stock reads CSV files.
  type: folder
  folder: {root: demo-inbox}
