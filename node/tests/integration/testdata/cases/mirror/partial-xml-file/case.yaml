about: An XML file fails if it announces more records, but not because of its amount.
databases: sqlite
setup:
  - CREATE TABLE mirrored (sku integer UNIQUE)
  - INSERT INTO mirrored VALUES (1), (2), (3), (4)
runs:
  - input: '<order><line><sku>1</sku></line><hasMore>true</hasMore></order>'
    error: hasMore is true
  - about: The size of the list does not matter.
    input: ['<order>', {text: "<line><sku>{n}</sku><text>A line that makes the file larger than 4 MiB</text></line>\n", repeat: 60000}, '<totalCount>60001</totalCount></order>']
    error: totalCount is 60001
  - input: '<order><totalCount>4</totalCount> <line><sku>1</sku></line> <line><sku>2</sku></line> <line><sku>3</sku></line> <line><sku>4</sku></line> </order>'
    counts: {written: 4}
  - input: '<order><total>195</total><line><sku>1</sku></line></order>'
    counts: {written: 1, removed: 3}
    rows:
      mirrored: [[1]]
