about: A JSON file whose records describe errors is copied. A document that is only an error is not.
runs:
  - replies:
      - {request: GET /export, headers: {Content-Type: application/json}, body: '{"log": [{"error": "jam"}]}'}
    counts: {written: 1}
    files: {log.json: '{"log": [{"error": "jam"}]}'}
  - replies:
      - {request: GET /export, headers: {Content-Type: application/json}, body: '{"error": "export failed"}'}
    error: export failed
