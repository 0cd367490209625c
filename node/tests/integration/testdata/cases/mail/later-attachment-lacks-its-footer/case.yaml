about: No request is sent for a mail whose later attachment lacks its footer, so its correction repeats none.
runs:
  - input:
      name: truncated.eml
      text: |
        From: bob@supplier.example
        To: ada@example.com
        Subject: Stock
        MIME-Version: 1.0
        Content-Type: multipart/mixed; boundary=part

        --part
        Content-Type: text/csv
        Content-Disposition: attachment; filename=a.csv

        sku,qty
        A,10
        Total,10

        --part
        Content-Type: text/csv
        Content-Disposition: attachment; filename=b.csv

        sku,qty
        B,20
        C,30

        --part--
    error: footer
  - input:
      name: corrected.eml
      text: |
        From: bob@supplier.example
        To: ada@example.com
        Subject: Stock
        MIME-Version: 1.0
        Content-Type: multipart/mixed; boundary=part

        --part
        Content-Type: text/csv
        Content-Disposition: attachment; filename=a.csv

        sku,qty
        A,10
        Total,10

        --part
        Content-Type: text/csv
        Content-Disposition: attachment; filename=b.csv

        sku,qty
        B,20
        Total,20

        --part--
    counts: {written: 2, skipped: 2}
    requests:
      - POST /stock {"sku":"A","qty":10}
      - POST /stock {"sku":"B","qty":20}
