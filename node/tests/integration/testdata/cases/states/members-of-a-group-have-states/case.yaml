about: A field that was computed before a group has the state of its own member's input.
runs:
  - input: |
      {"id": "1", "a": "x"}
      {"id": "1", "a": null}
      {"id": "1"}
      {"id": "1", "a": ""}
    counts: {written: 4}
    requests:
      - POST /orders {"id":"1","lines":[{"a":"X"},{"a":null},{},{"a":""}]}
