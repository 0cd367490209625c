about: The step changed compares the fields of a picked element that are used.
runs:
  - input: |
      {"id":1,"attributes":[{"name":"gift","value":"yes","seen":1},{"name":"shop","value":"A"}]}
    counts: {written: 1}
    requests: ['POST /r {"id":"1","gift":"yes"}']
  - about: A field that nothing uses has changed.
    input: |
      {"id":1,"attributes":[{"name":"gift","value":"yes","seen":2},{"name":"shop","value":"A"}]}
    counts: {skipped: 1}
  - input: |
      {"id":1,"attributes":[{"name":"gift","value":"no"},{"name":"shop","value":"A"}]}
    counts: {written: 1}
    requests: ['POST /r {"id":"1","gift":"no"}']
  - about: The condition selects another element.
    input: |
      {"id":1,"attributes":[{"name":"shop","value":"no"},{"name":"gift","value":"A"}]}
    counts: {written: 1}
    requests: ['POST /r {"id":"1","gift":"A"}']
