about: The records of an inner list have the fields of their element, and those of the document, even after the list.
runs:
  - input: |
      {"orders": [{"id": "1", "lines": [{"sku": "A", "qty": 1}, {"sku": "B", "qty": "x"}]}, {"id": "2", "lines": []}, {"id": "3", "lines": [{"sku": "A", "qty": 1}]}, {"id": "4"}], "shop": "North"}
    counts: {written: 2, skipped: 1, rejected: 2}
    rejections: [{line: 1, reason: not a number}, {line: 1, reason: the element has no lines}]
    files:
      lines-1-A.json: |
        {"shop":"North","order":"1","qty":1}
      lines-3-A.json: |
        {"shop":"North","order":"3","qty":1}
