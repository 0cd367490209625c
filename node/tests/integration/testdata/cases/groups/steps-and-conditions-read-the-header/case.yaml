about: A filter, an expression and a path read the header too, also from a lookup before the group. The rest of a nested value may differ.
databases: [sqlite]
setup: |
  CREATE TABLE owners (sku text, team text);
  INSERT INTO owners VALUES ('A', 'red'), ('B', 'red'), ('C', 'blue')
runs:
  - input: |
      [{"order": 1, "sku": "A", "status": "open", "ship": null},
       {"order": 1, "sku": "B", "status": "open", "ship": {"city": "Ulm", "box": 2}},
       {"order": 1, "sku": "A", "status": "open", "ship": {"city": "Ulm", "box": 3}},
       {"order": 2, "sku": "A", "status": "closed", "ship": {"city": "Ulm"}},
       {"order": 2, "sku": "B", "status": "open", "ship": {"city": "Ulm"}},
       {"order": 3, "sku": "A", "status": "open", "ship": {"city": "Ulm"}},
       {"order": 3, "sku": "B", "status": "open", "ship": {"city": "Hof"}},
       {"order": 4, "sku": "A", "status": "open", "ship": {"city": "Ulm"}},
       {"order": 4, "sku": "C", "status": "open", "ship": {"city": "Ulm"}}]
    counts: {written: 3, rejected: 6}
    rejections:
      - {line: 5, reason: "status: the records of the group differ"}
      - {line: 7, reason: "ship.city: the records of the group differ"}
      - {line: 9, reason: "$owner.team: the records of the group differ"}
    requests: ['PUT /teams/red {"label":"Ulm ABA"}']
