about: The records of a group can be sent unchanged, although they differ.
runs:
  - input: "order,city\n1,Ulm\n1,Hof\n"
    counts: {written: 2}
    files:
      orders.jsonl: |
        {"order":"1","city":"Ulm"}
        {"order":"1","city":"Hof"}
