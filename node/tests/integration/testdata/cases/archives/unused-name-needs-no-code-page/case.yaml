about: The records of an entry are read whatever its name, unless the integration uses that name.
runs:
  - input: {file: orders.zip}
    counts: {written: 1}
    requests: ['POST /orders {"value":"A"}']
  - integration: named.yaml
    input: {file: orders.zip, name: second.zip}
    error: set source.entry_charset
  - integration: cp850.yaml
    action: resend
    requests: ['POST /orders {"value":"Købt.csv"}']
