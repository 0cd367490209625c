about: An insert stores NULL for all three states. With retain, the column gets its default.
setup: CREATE TABLE events (id varchar(8), plain varchar(8) DEFAULT 'x', preset varchar(8) DEFAULT 'x')
runs:
  - input: |
      {"id": "absent"}
      {"id": "null", "a": null}
      {"id": "empty", "a": ""}
    counts: {written: 3}
    rows:
      events: [[absent, null, x], ["null", null, x], [empty, null, x]]
