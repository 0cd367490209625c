about: XML is read in its declared character set, and fails if its bytes contradict that.
databases: [sqlite]
setup: CREATE TABLE stock (sku varchar(40) PRIMARY KEY, name varchar(20), qty bigint)
runs:
  - input:
      text: <?xml version="1.0" encoding="ISO-8859-1"?><stock xmlns="urn:example"><item><sku>007</sku><name><![CDATA[Grün]]></name><qty> 12 </qty></item></stock>
      charset: windows-1252
    counts: {written: 1}
    rows:
      stock: [["007", Grün, 12]]
  - input:
      text: <?xml version="1.0" encoding="UTF-8"?><stock><item><sku>007</sku><name>Grün</name><qty>13</qty></item></stock>
      charset: windows-1252
    error: source.charset
