about: The records of a response have its fields, which are no part of an unchanged record.
runs:
  - replies: [{body: '{"base": "EUR", "rates": [{"code": "USD"}, {"code": "CHF"}]}'}]
    counts: {written: 2}
    requests: [GET /rates]
    files:
      rates.csv: "base,code\nEUR,USD\nEUR,CHF\n"
      rates.jsonl: |
        {"code":"USD"}
        {"code":"CHF"}
