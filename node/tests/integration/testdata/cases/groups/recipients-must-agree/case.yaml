about: Two customers with one name get no mail, instead of one getting the invoices of both.
runs:
  - input: "name,email,invoice\nSmith,ann@example.org,1\nJones,jo@example.org,2\nSmith,bob@example.org,3\nJones,jo@example.org,4\n"
    counts: {written: 2, rejected: 2}
    rejections: [{line: 4, reason: ['email: the records of the group differ ("ann@example.org" and "bob@example.org")', op first]}]
    mails: [{to: [jo@example.org], attachments: {invoices.jsonl: "{\"invoice\":\"2\"}\n{\"invoice\":\"4\"}\n"}}]
