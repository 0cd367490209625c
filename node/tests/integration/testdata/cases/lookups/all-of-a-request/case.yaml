about: A request follows its pages, and the status 404 means no match. Without paging, a further page fails the run.
runs:
  - input: "id\nA\nB\nC\n"
    replies:
      - {request: "GET other:/orders/A", body: '{"data": [{"item": "a"}, {"item": "b"}], "next": "2"}'}
      - {request: "GET other:/orders/A?cursor=2", body: '{"data": [{"item": "c"}]}'}
      - {request: "GET other:/orders/B", status: 404}
      - {request: "GET other:/orders/C", status: 400}
    counts: {written: 2, rejected: 1}
    requests: ['POST /a {"id":"A","items":["a","b","c"]}', 'POST /a {"id":"B","items":[]}']
    rejections: [{line: 4, reason: "400"}]
  - about: A later page that is missing is an error.
    input: "id\nA\n"
    replies:
      - {request: "GET other:/orders/A", body: '{"data": [{"item": "a"}], "next": "2"}'}
      - {request: "GET other:/orders/A?cursor=2", status: 404}
    error: (page 2)
  - integration: unpaged.yaml
    input: "id\nA\n"
    replies: [{request: "GET other:/orders/A", body: '{"data": [{"item": "a"}, {"item": "b"}], "has_more": true}'}]
    error: set request.paging
