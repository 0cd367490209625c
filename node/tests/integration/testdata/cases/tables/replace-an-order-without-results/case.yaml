about: With allow_empty, an order without results loses its rows.
setup: |
  CREATE TABLE results (order_no varchar(9), code varchar(9));
  INSERT INTO results VALUES ('F1', 'old'), ('F2', 'old'), ('F3', 'old'), ('F4', 'old')
runs:
  - input:
      - "MSH|^~\\&|LAB|A|HIS|A|20270301100000||ORU^R01|1|P|2.5\rPID|1||7\r"
      - "OBR|1||F1\rOBX|1|NM|NA||140\rOBX|2|NM|K||4.1\r"
      - "OBR|2||F2\rOBX|1|NM|HB||14\r"
      - "OBR|3||F3\r"
      - "OBR|4||F1\rOBX|1|NM|CL||101\r"
    counts: {written: 1}
    rows: {results: [[F1, NA], [F1, K], [F1, CL], [F2, HB], [F4, old]]}
