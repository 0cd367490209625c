about: A file with fewer than min_records fails, and with quote none a quote is an ordinary character.
runs:
  - input: "sku;qty\nA;1\n"
    error: source.min_records is 2, but the file has only 1
  - input: "sku;qty\n\"B;2\nC\";3\n"
    counts: {written: 2}
    requests:
      - 'POST /stock {"sku":"\"B","qty":2}'
      - 'POST /stock {"sku":"C\"","qty":3}'
