kind: outgoing
name: inbox
spec: {type: folder, folder: {root: inbox}}
---
kind: outgoing
name: saved
spec: {type: folder, folder: {root: saved}}
---
kind: channel
name: web
spec: {method: POST, path: /orders, service: erp.save}
---
kind: channel
name: files
spec: {transport: file, connection: inbox, service: erp.save, file: {settle: 0s}}
---
kind: channel
name: queue
spec: {transport: topic, topic: {name: erp}, service: erp.save}
