about: A retry downloads the file again, and delivers only the records that the partner lacks.
runs:
  - replies:
      - {request: GET /export.csv, body: "sku,price\nA,1\nB,2\n"}
      - {request: GET /export.csv, body: "sku,price\nC,3\nA,1\nB,2\n"}
      - {request: "POST other:/prices?sku=B", status: 500}
      - {request: "POST other:/prices?sku=B", status: 200}
    counts: {written: 3}
    requests:
      - POST other:/prices?sku=A
      - POST other:/prices?sku=B
      - POST other:/prices?sku=C
      - POST other:/prices?sku=B
