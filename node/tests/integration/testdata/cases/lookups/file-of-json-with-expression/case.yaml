about: A JSON file whose name is computed, with a key of two fields, one of them a date. Added records pass the checks of a JSON source, and an expression.
runs:
  - existing: {NORTH.json: '{"items": [{"id": {"no": 7}, "day": "01.03.2027", "qty": 1}, {"id": {"no": 7}, "day": "02.03.2027", "qty": 2}]}'}
    input: {name: north.json, text: '[{"article": {"no": "7"}, "day": "2027-03-02"}]'}
    counts: {written: 2}
    requests: ['POST /a {"no":"7","twice":4}', 'POST /a {"twice":2}']
  - existing: {SOUTH.json: '{"items": [{"number": 7, "day": "01.03.2027"}]}'}
    input: {name: south.json, text: '[{"article": {"no": "7"}, "day": "2027-03-02"}]'}
    error: none of its rows has the field id.no
