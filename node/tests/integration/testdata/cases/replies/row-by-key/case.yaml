about: The first reply whose condition holds is sent, and any status counts as written. The later ones are not mapped.
setup: |
  CREATE TABLE article (sku VARCHAR(40) PRIMARY KEY, name VARCHAR(40), stock INTEGER);
  INSERT INTO article VALUES ('A1', 'Bolt', 4), ('B2', NULL, NULL)
runs:
  - input: {text: "", path: /A1}
    response: '200 {"name":"Bolt","stock":4}'
    counts: {written: 1}
  - input: {text: "", path: /A1?only=name}
    response: 200 Bolt
    counts: {written: 1}
  - about: A row without the mapped values exists.
    input: {text: "", path: /B2}
    response: '200 {"name":null,"stock":null}'
    counts: {written: 1}
  - input: {text: "", path: /C3?only=name}
    response: '404 {"error":"not found"}'
    counts: {written: 1}
  - about: A parameter is bound.
    input: {text: "", path: "/x'%20OR%20'1'='1"}
    response: '404 {"error":"not found"}'
    counts: {written: 1}
  - about: A failed lookup is no missing row.
    before: ALTER TABLE article RENAME TO former
    input: {text: "", path: /A1}
    error: article
    response: ['500 ', internal error]
    rows: {former: [[A1, Bolt, 4], [B2, null, null]]}
