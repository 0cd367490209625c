about: A target's queue retains a null and an absent field.
runs:
  - input: '{"id": "1", "a": null}'
    counts: {written: 1}
    requests:
      - PATCH /items {"id":"1","a":null}
