about: With yyyy-dd-MM, a date is never read as ISO 8601. The node maps the whole batch.
databases: sqlite
setup: CREATE TABLE dates (sku integer UNIQUE, due text, note text)
runs:
  - input: ["sku,due\n1,2027-31-03\n2,2027-03-31\n", {text: "10{n},2027-04-03\n", repeat: 40}]
    counts: {written: 41, rejected: 1}
    rejections: [{line: 3, reason: has the day before the month}]
    rows:
      SELECT due, count(*) FROM dates GROUP BY due: [[2027-03-04, 40], [2027-03-31, 1]]
