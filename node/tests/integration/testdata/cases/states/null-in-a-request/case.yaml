about: A null, also that of a parent, reaches a JSON body and a form. A query has none, and retain omits it.
runs:
  - input: '{"id": "1", "a": null, "address": null}'
    counts: {written: 1}
    requests:
      - PATCH /json {"id":"1","a":null,"home":{"city":null},"work":null}
      - POST other:/form id=1&a=
  - input: '{"id": "2", "a": "", "address": {}}'
    counts: {written: 1}
    requests:
      - PATCH /json {"id":"2"}
      - POST other:/form id=2
