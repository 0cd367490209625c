about: A picked element is a field of a group's members, which must agree in what is read outside $rows.
runs:
  - input: |
      {"family":"A","addresses":[{"kind":"home","city":"Ulm","street":"North"}]}
      {"family":"A","addresses":[{"kind":"work","city":"Bonn"},{"kind":"home","city":"Ulm","street":"South"}]}
      {"family":"B","addresses":[{"kind":"home","city":"Ulm","street":"North"}]}
      {"family":"B","addresses":[{"kind":"home","city":"Kiel","street":"North"}]}
    counts: {written: 2, rejected: 2}
    rejections: [{line: 4, reason: $home.city}]
    requests:
      - POST /r {"city":"Ulm","members":["1 North","2 South"]}
