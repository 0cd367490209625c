about: Two times of a list that are rounded to one key reject their record. The same time of another device is another key.
setup: CREATE TABLE readings (device varchar(9), taken varchar(30), level integer, PRIMARY KEY (device, taken))
runs:
  - input: |
      [{"device": "a", "values": [{"at": "2027-03-01T10:00:00.2Z", "level": 1}, {"at": "2027-03-01T10:00:01.2Z", "level": 2}]},
       {"device": "b", "values": [{"at": "2027-03-01T10:00:00.1Z", "level": 3}, {"at": "2027-03-01T10:00:00.4Z", "level": 4}]}]
    counts: {written: 1, rejected: 1}
    rejections: [{line: 2, reason: ['taken = "2027-03-01T10:00:00.4Z" differs', round of taken]}]
    rows:
      SELECT device, level FROM readings: [[a, 1], [a, 2]]
