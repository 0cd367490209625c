about: An empty list or object in a field of a group agrees with any value. Lists with other elements still differ.
runs:
  - input: |
      {"order": "1", "tags": ["a", "b"], "note": "x"}
      {"order": "1", "tags": [], "note": {}}
      {"order": "2", "tags": [], "note": {}}
      {"order": "2", "tags": ["c"], "note": "y"}
      {"order": "3", "tags": ["a"], "note": "z"}
      {"order": "3", "tags": ["b"], "note": "z"}
    counts: {written: 4, rejected: 2}
    rejections: [{line: 6, reason: "the records of the group differ"}]
    requests:
      - POST /orders {"order":"1","tags":"a+b","note":"x"}
      - POST /orders {"order":"2","tags":"c","note":"y"}
