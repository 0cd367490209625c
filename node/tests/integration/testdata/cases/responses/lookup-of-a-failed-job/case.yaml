about: A match can describe an error. A response that is nothing but an error fails the run.
databases: [sqlite]
setup: CREATE TABLE items (id integer PRIMARY KEY, error text, status text)
runs:
  - input: "order\n1\n"
    replies:
      - request: GET /items?order=1
        body: '{"job": "print", "status": "failed", "error": "paper jam"}'
    counts: {written: 1}
    rows:
      items: [[1, paper jam, failed]]
  - input: "order\n2\n"
    replies:
      - request: GET /items?order=2
        body: '{"status": "error", "error": "index is rebuilding"}'
    error: [the API reported an error, index is rebuilding]
