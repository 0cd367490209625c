about: A null in a response erases, and a field that the response lacks does not.
setup: |
  CREATE TABLE items (id varchar(8) PRIMARY KEY, fax varchar(8), phone varchar(8));
  INSERT INTO items VALUES ('1', 'x', 'y')
runs:
  - input: "id;name\n1;Weber\n"
    replies: [{body: '{"fax": null}'}]
    counts: {written: 1}
    requests:
      - POST /items {"id":"1"}
    rows:
      items: [[1, null, y]]
