about: The totals min and max order dates and instants. The type is that of the field, or of the target's field that gets the total.
runs:
  - input: "order,day,at\n1,31.01.2027,2027-03-01T12:00:00+05:00\n1,,\n1,01.02.2027,2027-03-01T09:00:00Z\n1,15.12.2026,2027-03-01T08:00:00Z\n"
    counts: {written: 4}
    requests: ['POST / {"from":"2026-12-15","until":"2027-02-01","at":"2027-03-01T09:00:00Z"}']
