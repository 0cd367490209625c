about: A download follows a redirect to a signed URL without the connection's headers.
connections:
  api: {follow_redirects: true, headers: {X-Tenant: north}}
runs:
  - replies:
      - {request: GET /export/prices.csv, status: 307, headers: {Location: "${other}/objects/7?signature=abc"}}
      - {request: "GET other:/objects/7?signature=abc", headers: {Content-Type: text/csv}, body: "sku,price\nA,1\n"}
    counts: {written: 1}
    requests:
      - {request: GET /export/prices.csv, headers: {X-Tenant: north}}
      - {request: "GET other:/objects/7?signature=abc", headers: {X-Tenant: "", Referer: ""}}
    files: {prices.csv: "sku,price\nA,1\n"}
