about: An XML file fails if it announces more records, but not because of its amount.
databases: sqlite
setup:
  - CREATE TABLE mirrored (sku integer UNIQUE)
  - INSERT INTO mirrored VALUES (1), (2), (3), (4)
runs:
  - input: '<order><line><sku>1</sku></line><hasMore>true</hasMore></order>'
    error: hasMore is true
  - input: '<order><total>195</total><line><sku>1</sku></line></order>'
    counts: {written: 1, removed: 3}
    rows:
      mirrored: [[1]]
