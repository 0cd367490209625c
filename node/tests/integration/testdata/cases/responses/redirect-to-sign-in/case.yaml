about: A 303 to a sign-in page leaves its request unconfirmed. One to a confirmation or to the created resource is a success.
connections: {api: {follow_redirects: true}}
runs:
  - input: "id\n1\n2\n3\n4\n5\n6\n"
    replies:
      - {request: POST /orders, status: 303, headers: {Location: "/users/sign_in?next=orders"}}
      - {request: POST /orders, status: 303, headers: {Location: /portal}}
      - {request: POST /orders, status: 303, headers: {Location: /done}}
      - {request: POST /orders, status: 303, headers: {Location: /thank-you}}
      - {request: POST /orders, status: 303, headers: {Location: /orders/5}}
      - {request: POST /orders, status: 303, headers: {Location: /accounts/login}}
      - {request: "GET /users/sign_in?next=orders", headers: &html {Content-Type: text/html}, body: '<!DOCTYPE html><div id="app"></div>'}
      - {request: GET /portal, headers: *html, body: &form '<html><form><input name="p" type="password"></form></html>'}
      - {request: GET /done, headers: *html, body: '<html><p>Saved. <a href="/login">Log in</a></html>'}
      - {request: GET /thank-you, headers: *html, body: *form}
      - {request: GET /orders/5, headers: *html, body: *form}
      - {request: GET /accounts/login, body: '{"id": 6, "name": "login"}'}
    requests: ['POST /orders {"id":"1"}', 'POST /orders {"id":"2"}', 'POST /orders {"id":"3"}', 'POST /orders {"id":"4"}', 'POST /orders {"id":"5"}', 'POST /orders {"id":"6"}']
    counts: {written: 4, rejected: 2}
    rejections:
      - {line: 2, reason: [a sign-in page, check the remote system]}
      - {line: 3, reason: [a sign-in page, check the remote system]}
