about: The HL7 null deletes a stored value, and an empty field retains it.
setup: |
  CREATE TABLE patients (id varchar(8) PRIMARY KEY, name varchar(20), phone varchar(20), died date);
  INSERT INTO patients VALUES ('7', 'Weber', '0301', '2027-01-01')
runs:
  - input: "MSH|^~\\&|HIS|A|LAB|B|20270301||ADT^A08|1|P|2.5\rPID|1||7||||||||||\"\"||||||||||||||||\"\"\r"
    counts: {written: 1}
    rows:
      patients: [[7, Weber, null, null]]
