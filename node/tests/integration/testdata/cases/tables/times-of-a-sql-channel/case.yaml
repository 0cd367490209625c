about: A SQL channel reads a time without a zone as local time, and converts an instant.
setup:
  sqlite: |
    CREATE TABLE visits (code text, wall timestamp, instant timestamp);
    INSERT INTO visits VALUES ('XYZ', '2027-07-15 00:30:00', '2027-07-14T22:30:00Z')
  postgres: |
    CREATE TABLE visits (code text, wall timestamp, instant timestamptz);
    INSERT INTO visits VALUES ('XYZ', '2027-07-15 00:30:00', '2027-07-14T22:30:00Z')
  mariadb: |
    CREATE TABLE visits (code text, wall datetime, instant timestamp);
    INSERT INTO visits VALUES ('XYZ', '2027-07-15 00:30:00', FROM_UNIXTIME(1815604200))
runs:
  - counts: {written: 1}
    files:
      visits.csv: |
        code,wall,instant
        XYZ,15.07.2027 00:30,15.07.2027 00:30
