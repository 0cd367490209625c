version: 1
name: later
source:
  channel: {transport: http, async: true}
targets:
  - name: accepted
    reply: {}
    fields: [{to: json.id, value: id}]
