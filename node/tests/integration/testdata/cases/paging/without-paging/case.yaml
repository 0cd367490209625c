about: Without paging, a response that announces more records fails, unless allow_partial is set. Similar fields do not.
databases: sqlite
setup: CREATE TABLE items (id integer PRIMARY KEY, total integer)
runs:
  - replies:
      - {request: "GET /items?shop=a%26b", body: '{"items":[{"id":1,"total":9}],"@odata.nextLink":"?p=2"}'}
    error: "no paging, but @odata.nextLink names"
  - replies:
      - {request: "GET /items?shop=a%26b", body: '{"items":[{"id":1,"total":9}],"pageInfo":{"hasNextPage":true}}'}
    error: pageInfo.hasNextPage is true
  - replies:
      - {request: "GET /items?shop=a%26b", body: '{"items":[{"id":1,"total":9}],"total_pages":"2"}'}
    error: total_pages is 2
  - replies:
      - {request: "GET /items?shop=a%26b", body: '{"items":[{"id":1,"total":9}],"count":1}', headers: {Link: "<?p=2>; rel=next"}}
    error: the Link header names
  - replies:
      - {request: "GET /items?shop=a%26b", body: '{"items":[{"id":1,"total":9}],"has_more":false,"cursor":"x"}'}
    counts: {written: 1}
    rows:
      items: [[1, 9]]
  - replies:
      - {request: "GET /items?shop=a%26b", body: '{"items":[{"id":1,"total":9}],"total":19.5,"next":null,"nextSyncToken":"x","customer":{"count":7}}', headers: {Link: "<?p=1>; rel=last"}}
    counts: {written: 1}
  - integration: partial.yaml
    replies:
      - {request: "GET /items?shop=a%26b", body: '{"items":[{"id":1,"total":9}],"has_more":true}'}
    counts: {written: 1}
