# A channel that accepts two different credentials. They are for the demo only:
# anyone can read them here.

kind: security
name: demo.basic
spec:
  description: Demo only.
  type: basic
  username: demo
  password: demo-password-1
---
kind: security
name: demo.key
spec:
  description: Demo only.
  type: apikey
  username: demo-app
  header: X-API-Key
  key: demo-key-12345
---
kind: channel
name: demo.secure.whoami
spec:
  description: Returns the caller's identity.
  method: GET
  path: /demo/secure/whoami
  service: demo.whoami
  security: [demo.basic, demo.key]
  body: none
