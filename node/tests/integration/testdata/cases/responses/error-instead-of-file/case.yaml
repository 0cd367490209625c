about: An error with the status 200 does not replace a downloaded file, whatever its type. An empty response has no records.
runs:
  - replies:
      - {request: GET /report.pdf, headers: {Content-Type: text/html}, body: '%PDF-1.7 Monday'}
    counts: {written: 1}
    files: {report.pdf: '%PDF-1.7 Monday'}
  - replies:
      - {request: GET /report.pdf, headers: {Content-Type: text/html}, body: '{"message": "no report"}'}
    error: the response is JSON instead of the file
  - replies:
      - {request: GET /report.pdf, headers: {Content-Type: application/xml}, body: '<Error><Code>NoSuchKey</Code></Error>'}
    error: the response is XML instead of the file
  - replies:
      - {request: GET /report.pdf, headers: {Content-Type: text/plain}, body: 'Invalid API key'}
    error: the response is text instead of the file
  - replies:
      - {request: GET /report.pdf, headers: {Content-Type: application/pdf}, body: ''}
    counts: {written: 0}
