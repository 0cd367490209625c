about: A sender's address matches in any case, and another address does not.
runs:
  - input: {text: "sku\nA\n", name: a.csv, headers: {From: Orders@Example.ORG}}
    counts: {written: 1}
    requests: ['POST / {"sku":"A"}']
  - input: {text: "sku\nB\n", name: b.csv, headers: {From: offers@example.org}}
    counts: {skipped: 1}
