kind: service
name: nightly.post
spec:
  package: nightly
  hash: "6ef62e96c78b1c55e6a5b262f1add3d4ccdfe14c27b0ceb7bbb354e595b531f8"
---
kind: service
name: notices.run
spec:
  package: notices
  hash: fd5d85a382213341d5a323cc2c11ec678a8be5116bd4ec62cada4e974a66a84b
---
kind: service
name: reminders.run
spec:
  package: reminders
  hash: ca7d7b3040ad09be0041f7f3d502e6bf3f456c736e46ffd0237b6a59d61e1f40
---
kind: service
name: signalbox.echo
spec:
  engine: go
---
kind: outgoing
name: keep.db
spec:
  type: sql
  driver: sqlite
  database: keep.sqlite
---
kind: outgoing
name: keep.outbox
spec:
  type: smtp
  enabled: false
  tls:
    mode: none
  allow:
  - 127.0.0.0/8
  host: "127.0.0.1"
  port: 21311
  smtp:
    from: keep@example.com
---
kind: outgoing
name: keep.partner
spec:
  enabled: false
  url: http://127.0.0.1:21310
  timeout: 5m
  allow:
  - 127.0.0.0/8
---
kind: outgoing
name: notices.in
spec:
  type: folder
  folder:
    root: notices
---
kind: channel
name: notices
spec:
  transport: file
  connection: notices.in
  file:
    pattern: "*.csv"
    settle: 0s
    every: 1s
    oldest_first: true
  service: notices.run
  body: blob
  timeout: 6h
  max_wait: 87600h
---
kind: certificate
name: keep-due
spec:
  enabled: false
  acme:
    hosts:
    - "127.0.0.1"
    directory: https://127.0.0.1:33337/dir
    allow:
    - 127.0.0.0/8
    accept_terms: true
    tls:
      ca: |
        -----BEGIN CERTIFICATE-----
        MIIDSDCCAjCgAwIBAgIQEP/md970HysdBTpuzDOf0DANBgkqhkiG9w0BAQsFADAS
        MRAwDgYDVQQKEwdBY21lIENvMCAXDTcwMDEwMTAwMDAwMFoYDzIwODQwMTI5MTYw
        MDAwWjASMRAwDgYDVQQKEwdBY21lIENvMIIBIjANBgkqhkiG9w0BAQEFAAOCAQ8A
        MIIBCgKCAQEAxcl69ROJdxjN+MJZnbFrYxyQooADCsJ6VDkuMyNQIix/Hk15Nk/u
        FyBX1Me++aEpGmY3RIY4fUvELqT/srvAHsTXwVVSttMcY8pcAFmXSqo3x4MuUTG/
        jCX3Vftj0r3EM5M8ImY1rzA/jqTTLJg00rD+DmuDABcqQvoXw/RV8w1yTRi5BPoH
        DFD/AWTt/YgMvk1l2Yq/xI8VbMUIpjBoGXxWsSevQ5i2s1mk9/yZzu0Ysp1tTlzD
        qOPa4ysFjBitdXiwfxjxtv5nXqOCP5rheKO0sWLk0fetMp1OV5JSJMAJw6c2ZMkl
        U2WMqAEpRjdE/vHfIuNg+yGaRRqI07NZRQIDAQABo4GXMIGUMA4GA1UdDwEB/wQE
        AwICpDATBgNVHSUEDDAKBggrBgEFBQcDATAPBgNVHRMBAf8EBTADAQH/MB0GA1Ud
        DgQWBBQR5QIzmacmw78ZI1C4MXw7Q0wJ1jA9BgNVHREENjA0ggtleGFtcGxlLmNv
        bYINKi5leGFtcGxlLmNvbYcEfwAAAYcQAAAAAAAAAAAAAAAAAAAAATANBgkqhkiG
        9w0BAQsFAAOCAQEACrRNgiioUDzxQftd0fwOa6iRRcPampZRDtuaF68yNHoNWbOu
        LUwc05eOWxRq3iABGSk2xg+FXM3DDeW4HhAhCFptq7jbVZ+4Jj6HeJG9mYRatAxR
        Y/dEpa0D0EHhDxxVg6UzKOXB355n0IetGE/aWvyTV9SiDs6QsaC57Q9qq1/mitx5
        2GFBoapol9L5FxCc77bztzK8CpLujkBi25Vk6GAFbl27opLfpyxkM+rX/T6MXCPO
        6/YBacNZ7ff1/57Etg4i5mNA6ubCpuc4Gi9oYqCNNohftr2lkJr7REdDR6OW0lsL
        rF7r4gUnKeC7mYIH1zypY7laskopiLFAfe96Kg==
        -----END CERTIFICATE-----
---
kind: certificate
name: keep-valid
spec:
  enabled: false
  acme:
    hosts:
    - localhost
    directory: https://127.0.0.1:33133/dir
    allow:
    - 127.0.0.0/8
    accept_terms: true
    tls:
      ca: |
        -----BEGIN CERTIFICATE-----
        MIIDSDCCAjCgAwIBAgIQEP/md970HysdBTpuzDOf0DANBgkqhkiG9w0BAQsFADAS
        MRAwDgYDVQQKEwdBY21lIENvMCAXDTcwMDEwMTAwMDAwMFoYDzIwODQwMTI5MTYw
        MDAwWjASMRAwDgYDVQQKEwdBY21lIENvMIIBIjANBgkqhkiG9w0BAQEFAAOCAQ8A
        MIIBCgKCAQEAxcl69ROJdxjN+MJZnbFrYxyQooADCsJ6VDkuMyNQIix/Hk15Nk/u
        FyBX1Me++aEpGmY3RIY4fUvELqT/srvAHsTXwVVSttMcY8pcAFmXSqo3x4MuUTG/
        jCX3Vftj0r3EM5M8ImY1rzA/jqTTLJg00rD+DmuDABcqQvoXw/RV8w1yTRi5BPoH
        DFD/AWTt/YgMvk1l2Yq/xI8VbMUIpjBoGXxWsSevQ5i2s1mk9/yZzu0Ysp1tTlzD
        qOPa4ysFjBitdXiwfxjxtv5nXqOCP5rheKO0sWLk0fetMp1OV5JSJMAJw6c2ZMkl
        U2WMqAEpRjdE/vHfIuNg+yGaRRqI07NZRQIDAQABo4GXMIGUMA4GA1UdDwEB/wQE
        AwICpDATBgNVHSUEDDAKBggrBgEFBQcDATAPBgNVHRMBAf8EBTADAQH/MB0GA1Ud
        DgQWBBQR5QIzmacmw78ZI1C4MXw7Q0wJ1jA9BgNVHREENjA0ggtleGFtcGxlLmNv
        bYINKi5leGFtcGxlLmNvbYcEfwAAAYcQAAAAAAAAAAAAAAAAAAAAATANBgkqhkiG
        9w0BAQsFAAOCAQEACrRNgiioUDzxQftd0fwOa6iRRcPampZRDtuaF68yNHoNWbOu
        LUwc05eOWxRq3iABGSk2xg+FXM3DDeW4HhAhCFptq7jbVZ+4Jj6HeJG9mYRatAxR
        Y/dEpa0D0EHhDxxVg6UzKOXB355n0IetGE/aWvyTV9SiDs6QsaC57Q9qq1/mitx5
        2GFBoapol9L5FxCc77bztzK8CpLujkBi25Vk6GAFbl27opLfpyxkM+rX/T6MXCPO
        6/YBacNZ7ff1/57Etg4i5mNA6ubCpuc4Gi9oYqCNNohftr2lkJr7REdDR6OW0lsL
        rF7r4gUnKeC7mYIH1zypY7laskopiLFAfe96Kg==
        -----END CERTIFICATE-----
---
kind: job
name: nightly
spec:
  service: nightly.post
  interval: 1h
  enabled: false
---
kind: job
name: reminders
spec:
  service: reminders.run
  interval: 1h
  enabled: false
  timeout: 6h
  retries: 5
---
kind: monitoring
name: main
spec:
  messages:
    days: 3650
