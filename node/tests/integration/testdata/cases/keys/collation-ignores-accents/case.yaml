about: Keys collide exactly if the collation of each column finds them equal.
setup:
  postgres: |
    CREATE COLLATION loose (provider = icu, locale = 'und-u-ks-level1', deterministic = false);
    CREATE COLLATION swedish (provider = icu, locale = 'sv-u-ks-level1', deterministic = false)
runs:
  - before:
      - sqlite: CREATE TABLE people (shop varchar(9), name text COLLATE NOCASE, n integer, PRIMARY KEY (shop, name))
        postgres: CREATE TABLE people (shop varchar(9), name text COLLATE loose, n integer, PRIMARY KEY (shop, name))
        mariadb: CREATE TABLE people (shop varchar(9) COLLATE utf8mb4_bin, name varchar(9) COLLATE utf8mb4_general_ci, n integer, PRIMARY KEY (shop, name))
    input: &people "shop,name,n\na,Muller,1\na,MULLER,2\na,MÜLLER,3\nA,Muller,4\n"
    counts: &counts {sqlite: {written: 3, rejected: 1}, default: {written: 2, rejected: 2}}
    rejections: &rejections
      - {line: 3, reason: distinguishes case and accents}
      - {postgres: &accent {line: 4, reason: would overwrite its row}, mariadb: *accent}
    rows: &rows
      SELECT n FROM people: [[1], {sqlite: [3]}, [4]]
  - about: The mode replace, in a table without an index.
    integration: replace.yaml
    before:
      - DROP TABLE people
      - sqlite: CREATE TABLE people (shop varchar(9), name text COLLATE NOCASE, n integer)
        postgres: CREATE TABLE people (shop varchar(9), name text COLLATE loose, n integer)
        mariadb: CREATE TABLE people (shop varchar(9) COLLATE utf8mb4_bin, name varchar(9) COLLATE utf8mb4_general_ci, n integer)
    input: *people
    counts: *counts
    rejections: *rejections
    rows: *rows
  - about: Swedish has the letter ä, and an index can distinguish what its column does not.
    integration: integration.yaml
    before:
      - DROP TABLE people
      - sqlite: CREATE TABLE people (shop varchar(9), name text COLLATE NOCASE, n integer, PRIMARY KEY (shop, name COLLATE BINARY))
        postgres: CREATE TABLE people (shop varchar(9), name text COLLATE swedish, n integer, PRIMARY KEY (shop, name))
        mariadb: CREATE TABLE people (shop varchar(9), name varchar(9) COLLATE latin1_swedish_ci, n integer, PRIMARY KEY (shop, name))
    input: {sqlite: "shop,name,n\na,Har,1\na,HAR,2\n", default: "shop,name,n\na,Har,1\na,Här,2\n"}
    counts: {written: 2}
    rows:
      SELECT n FROM people: [[1], [2]]
