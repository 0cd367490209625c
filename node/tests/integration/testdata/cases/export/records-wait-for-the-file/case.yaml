about: Records that wait for a file retain their values. A correction of what that file has is refused.
databases: sqlite
setup: CREATE TABLE archived (id integer CHECK (id <> 1500), note text, amount bigint)
runs:
  - input:
      name: a.csv
      parts: ["id,note,amount\n", {parts: ["{n},", {text: 😀, repeat: 300}, ",9007199254740993\n"], repeat: 2100}]
    counts: {written: 2099, rejected: 1}
    rejections: [{line: 1501, reason: CHECK}]
    files:
      archive-a.csv: ["id\n", {text: "{n}\n", repeat: 2100}]
    rows:
      SELECT count(*), length(note), replace(note, '😀', ''), amount FROM archived GROUP BY note, amount: [[2099, 300, "", 9007199254740993]]
  - action: resend
    line: 1501
    input: '{"id":"0","note":"","amount":"1"}'
    state: refused
    error: already delivered to file
