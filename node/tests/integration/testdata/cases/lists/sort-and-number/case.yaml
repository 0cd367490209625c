about: A sorted list retains the source's notation, is stable, has empty values last, and numbers its elements anew.
setup: CREATE TABLE lines_of (id integer, place integer, sku text, price decimal(8,2), total decimal(8,2))
runs:
  - input: |
      {"id":1,"lines":[{"sku":"A","due":"","price":"1,5"},{"sku":"B","due":"01.03.2027","price":"9,5"},{"sku":"X","due":"01.01.2027","price":"7"},{"sku":"C","due":"01.03.2027","price":"10"},{"sku":"D","due":"15.02.2027","price":"2"},{"sku":"E","due":"01.03.2027","price":"9,50"}]}
      {"id":2,"lines":[{"sku":"A","due":"soon","price":"1"}]}
    counts: {written: 1, rejected: 1}
    rejections: [{line: 2, reason: [lines.due, soon]}]
    rows:
      lines_of: [[1, 1, D, 2, 32.5], [1, 2, C, 10, 32.5], [1, 3, B, 9.5, 32.5], [1, 4, E, 9.5, 32.5], [1, 5, A, 1.5, 32.5]]
  - about: A list without a match deletes the rows.
    input: |
      {"id":1,"lines":[{"sku":"X","due":"","price":"1"}]}
    counts: {written: 1}
    rows:
      lines_of: []
