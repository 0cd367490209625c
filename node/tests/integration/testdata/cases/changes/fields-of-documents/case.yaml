about: The used fields of lists and nested objects are compared, and the spaces of an exact one count.
runs:
  - input: '{"id": 1, "head": {"label": "a", "at": 1}, "lines": [{"qty": 1, "at": 1}]}'
    counts: {written: 1}
    requests: ['POST /lines {"qty":1,"label":"a"}']
  - input: '{"id": 1, "head": {"label": "a", "at": 2}, "lines": [{"qty": "1", "at": 2}]}'
    counts: {skipped: 1}
  - input: '{"id": 1, "head": {"label": "a "}, "lines": [{"qty": 1}]}'
    counts: {written: 1}
    requests: ['POST /lines {"qty":1,"label":"a "}']
  - input: '{"id": 1, "head": {"label": "a "}, "lines": [{"qty": 1}, {"qty": 2}]}'
    counts: {written: 1}
    requests: ['POST /lines {"qty":1,"label":"a "}', 'POST /lines {"qty":2,"label":"a "}']
