about: If the path has no extension, that of the target's name still applies.
runs:
  - replies:
      - {request: GET /export, headers: {Content-Type: application/json}, body: '{"state": "queued"}'}
    error: the response is JSON instead of the file
  - replies:
      - {request: GET /export, headers: {Content-Type: application/json}, body: '%PDF-1.7 Monday'}
    counts: {written: 1}
    files: {report.pdf: '%PDF-1.7 Monday'}
