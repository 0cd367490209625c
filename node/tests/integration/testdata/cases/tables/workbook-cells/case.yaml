about: Number, date, text and merged cells reach their columns, and a column whose type has changed fails the file.
databases: postgres
setup: CREATE TABLE fees (id text PRIMARY KEY, due date, fee money)
runs:
  - input: {workbook: [[id, due, fee], ["007", '<c s="1"><v>46447</v></c>', <c><v>12.5</v></c>]]}
    counts: {written: 1}
    rows:
      SELECT id, due, fee::numeric FROM fees: [["007", 2027-03-01, 12.5]]
  - input: {workbook: [[fee, id, due], ["1.249,50", <c><v>8</v></c>, 02.03.2027], [1, 9, soon]]}
    counts: {written: 1, rejected: 1}
    rejections: [{line: 3, reason: soon}]
    rows:
      SELECT id, due, fee::numeric FROM fees: [["007", 2027-03-01, 12.5], [8, 2027-03-02, 1249.5]]
  - action: resend
    line: 3
    input: '{"fee":"1","id":"9","due":""}'
    rows:
      SELECT id, due, fee::numeric FROM fees: [["007", 2027-03-01, 12.5], [8, 2027-03-02, 1249.5], [9, null, 1]]
  - before: DELETE FROM fees
    input: {workbook: [[id, due, fee], ["007", "", 5, '<mergeCell ref="C2:C4"/>'], [" "], [8], [9, '<mergeCell ref="A5:B5"/>']]}
    counts: {written: 3}
    rows:
      SELECT id, fee::numeric FROM fees: [["007", 5], [8, 5], [9, null]]
  - before: DELETE FROM fees; ALTER TABLE fees ALTER fee TYPE numeric(10,1)
    input: {workbook: [[id, due, fee], [1, "", "12,55"], [2, "", "12,50"]]}
    error: numeric(10,1) instead of money
  - integration: altered.yaml
    action: resend
    rejections: [{line: 2, reason: fee}]
    rows:
      fees: [[2, null, 12.5]]
