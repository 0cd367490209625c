about: Each group of a received attachment becomes a mail with a workbook.
runs:
  - input: {name: orders.csv, text: "shop,sku\r\nnorth,007\r\nsouth,B\r\nnorth,C\r\n"}
    counts: {written: 3}
    mails:
      - to: ada@example.org
        attachments:
          orders-north.xlsx: |
            # Sheet1
            "sku"
            "007"
            "C"
      - to: ada@example.org
        attachments:
          orders-south.xlsx: |
            # Sheet1
            "sku"
            "B"
