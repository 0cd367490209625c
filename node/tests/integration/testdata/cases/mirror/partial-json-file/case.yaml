about: A file that says that its list is partial writes and removes nothing, also if it is compressed.
databases: sqlite
setup:
  - CREATE TABLE mirrored (sku integer UNIQUE)
  - INSERT INTO mirrored VALUES (1), (2), (3), (4)
runs:
  - input: '{"total": 4, "has_more": true, "items": [{"sku": 1}, {"sku": 5}]}'
    error: has_more is true
  - input: '{"items": [{"sku": 1}], "total": 4}'
    error: total is 4
  - input: {text: '{"items": [{"sku": 1}], "next_cursor": "b"}', gzip: true}
    error: next_cursor names a next page
  - input: '{"items": [{"sku": 1}], "errors": [{"message": "warehouse 2 timed out"}]}'
    error: reports an error
  - input: {zip: {a.json: '{"items": [{"sku": 5}]}', b.json: '{"items": [{"sku": 1}], "success": false}'}}
    error: [b.json, reports an error]
  - about: The size of the list does not matter.
    input: ['{"items": [', {text: '{"sku": {n}, "text": "A line that makes the file larger than 4 MiB"}', repeat: 80000, separator: ",\n"}, '], "total": 80001}']
    error: total is 80001
  - about: The entries of an archive can be the pages of a complete list.
    input:
      zip:
        p1.json: '{"total": 3, "has_more": true, "items": [{"sku": 1}, {"sku": 2}]}'
        p2.json: '{"total": 3, "has_more": false, "items": [{"sku": 3}]}'
    counts: {written: 3, removed: 1}
    rows:
      mirrored: [[1], [2], [3]]
