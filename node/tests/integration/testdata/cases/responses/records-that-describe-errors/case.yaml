about: The fields of a source's records are data, whatever they are called.
setup: CREATE TABLE items (id integer PRIMARY KEY, error text, status text)
runs:
  - replies:
      - request: GET /items
        body: '{"items": [{"id": 1, "error": "paper jam", "status": "failed", "success": false}]}'
    counts: {written: 1}
    rows:
      items: [[1, paper jam, failed]]
