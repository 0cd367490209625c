- {kind: security, name: partner-acme, spec: {username: acme-user, password: hidden-password}}
- {kind: security, name: partner-key, spec: {type: apikey, key: hidden-api-key}}
- {kind: security, name: partner-jwt, spec: {type: jwt, algorithms: [HS256], secret: hidden-secret-of-thirty-two-bytes-or-more, claims: {scope: orders}}}
- {kind: channel, name: get order, spec: {path: "/orders/{id}", service: orders.get, headers: {X-Internal: hidden-header}}}
- {kind: channel, name: get_order, spec: {method: PUT, path: "/orders/{id}", service: orders.put, status: 201}}
- {kind: channel, name: remove, spec: {method: DELETE, path: "/orders/{number}", service: any.thing, status: 204}}
- {kind: channel, name: separate, spec: {method: POST, path: "/separate/{id}", service: orders.put, params: separate, body: json}}
- {kind: channel, name: later, spec: {method: POST, path: /later, service: orders.put, async: true}}
- {kind: channel, name: upload, spec: {method: POST, path: /upload, service: files.upload, multipart: true}}
- {kind: channel, name: rows, spec: {method: POST, path: /rows, service: rows.count, answer: json}}
- {kind: channel, name: tree, spec: {method: POST, path: "/trees/{name}", service: trees.put}}
- {kind: channel, name: files, spec: {method: ANY, path: "/files/{rest...}", service: any.thing}}
- {kind: channel, name: files.text, spec: {method: PATCH, path: "/files/{rest...}", service: any.thing, body: text}}
- {kind: channel, name: raw, spec: {method: POST, path: /raw, service: any.thing, body: blob}}
- {kind: channel, name: soap, spec: {method: POST, path: /soap, service: any.thing, body: soap}}
- {kind: channel, name: disabled, spec: {path: /hidden-path, service: any.thing, enabled: false}}
- kind: channel
  name: secured
  spec: {path: /secured, service: any.thing, security: [partner-acme, partner-key, partner-jwt], rate_limit: {requests: 1, per: 1h}}
