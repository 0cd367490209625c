about: A Client fault rejects its record, unless it is about the login.
connections:
  api: {soap: {version: "1.1"}}
runs:
  - input: '[{"sku":"a<b"},{"sku":"x"}]'
    replies:
      - &accepted
        headers: {Content-Type: text/xml}
        body: [&open '<s:Envelope xmlns:s="http://schemas.xmlsoap.org/soap/envelope/"><s:Body>', <ok/>, &close </s:Body></s:Envelope>]
      - status: 500
        headers: {Content-Type: text/xml}
        body: [*open, "<s:Fault><faultcode>s:Client</faultcode><faultstring>no such article</faultstring></s:Fault>", *close]
    counts: {written: 1, rejected: 1}
    rejections: [{line: 2, reason: no such article}]
    requests:
      - {request: POST /, body: "${any}>a&lt;b<${any}"}
      - {request: POST /, body: "${any}>x<${any}"}
  - input: '[{"sku":"a<b"},{"sku":"expired"}]'
    replies:
      - *accepted
      - status: 500
        headers: {Content-Type: text/xml}
        body: [*open, "<s:Fault><faultcode>s:Client.Authentication</faultcode><faultstring>log in</faultstring></s:Fault>", *close]
    state: waiting
    error: log in
    requests:
      - {request: POST /, body: "${any}>a&lt;b<${any}"}
      - {request: POST /, body: "${any}>expired<${any}"}
