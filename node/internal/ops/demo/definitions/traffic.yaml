# Demo traffic. "signalbox job run demo.traffic" starts it.

kind: outgoing
name: demo.generator
spec:
  description: Controls the traffic generator, which signalbox up --demo runs next to the mock partner.
  type: http
  url: "{{.PartnerURL}}"
  ping_every: 0s
  allow: [127.0.0.0/8, "::1/128"]
---
kind: job
name: demo.traffic
spec:
  description: Sends five minutes of demo traffic, with some failures. Run it manually, or enable it to run every hour.
  service: demo.traffic
  payload: {seconds: 300}
  interval: 1h
  enabled: false
  overlap: queue
  lost: again
