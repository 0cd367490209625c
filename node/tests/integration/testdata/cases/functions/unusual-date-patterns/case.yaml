about: A twelve-hour clock, minutes alone, and a month after the time are ordinary patterns.
runs:
  - input: '[{"at": "2027-03-04T15:45:00Z"}]'
    counts: {written: 1}
    requests: ['POST /values {"clock":"3:45 PM","minute":"45","late":"15:45 03/04/2027"}']
