about: EDIFACT orders become a header and its lines, whatever their separators, character set and line breaks are.
setup: |
  CREATE TABLE orders (id varchar(8) PRIMARY KEY, sender text, buyer text, due date);
  CREATE TABLE items (id varchar(8), sku text, qty numeric(9,3))
runs:
  - about: As UNB declares
    before: DELETE FROM items; DELETE FROM orders
    input: {text: "UNA:+.? 'UNB+UNOC:3+SHOP:14+US:14+270301:1000+77'UNH+1+ORDERS:D:96A:UN'BGM+220+PO1+9'DTM+137:20270301:102'DTM+2:20270308:102'NAD+SU+4000002::9'NAD+BY+4000001::9++Müller ?+ O?'Neil'LIN+1++A1:EN'QTY+21:2,5'DTM+2:20270401:102'LIN+2++B2:EN'QTY+21:10'UNS+S'CNT+2:2'UNT+14+1'UNH+2+ORDERS:D:96A:UN'BGM+220+PO2'DTM+2:20270309:102'NAD+BY+4000001::9++Kurz'LIN+1++C3:EN'QTY+21:1.250'UNS+S'UNT+8+2'UNZ+2+77'", charset: iso-8859-1}
    counts: {written: 2}
    rows:
      orders: [[PO1, SHOP, "Müller + O'Neil", 2027-03-08], [PO2, SHOP, Kurz, 2027-03-09]]
      items: [[PO1, A1, 2.5], [PO1, B2, 10], [PO2, C3, 1.25]]
  - about: Saved as UTF-8 with a segment per line
    before: DELETE FROM items; DELETE FROM orders
    input: {text: "\uFEFFUNA:+.? '\r\nUNB+UNOC:3+SHOP:14+US:14+270301:1000+77'\r\nUNH+1+ORDERS:D:96A:UN'\r\nBGM+220+PO1+9'\r\nDTM+137:20270301:102'\r\nDTM+2:20270308:102'\r\nNAD+SU+4000002::9'\r\nNAD+BY+4000001::9++Müller ?+ O?'Neil'\r\nLIN+1++A1:EN'\r\nQTY+21:2,5'\r\nDTM+2:20270401:102'\r\nLIN+2++B2:EN'\r\nQTY+21:10'\r\nUNS+S'\r\nCNT+2:2'\r\nUNT+14+1'\r\nUNH+2+ORDERS:D:96A:UN'\r\nBGM+220+PO2'\r\nDTM+2:20270309:102'\r\nNAD+BY+4000001::9++Kurz'\r\nLIN+1++C3:EN'\r\nQTY+21:1.250'\r\nUNS+S'\r\nUNT+8+2'\r\nUNZ+2+77'\r\n\r\n"}
    counts: {written: 2}
    rows:
      orders: [[PO1, SHOP, "Müller + O'Neil", 2027-03-08], [PO2, SHOP, Kurz, 2027-03-09]]
      items: [[PO1, A1, 2.5], [PO1, B2, 10], [PO2, C3, 1.25]]
  - about: Wrapped at 80 columns
    before: DELETE FROM items; DELETE FROM orders
    input: {text: "UNA:+.? 'UNB+UNOC:3+SHOP:14+US:14+270301:1000+77'UNH+1+ORDERS:D:96A:UN'BGM+220+P\nO1+9'DTM+137:20270301:102'DTM+2:20270308:102'NAD+SU+4000002::9'NAD+BY+4000001::9\n++Müller ?+ O?'Neil'LIN+1++A1:EN'QTY+21:2,5'DTM+2:20270401:102'LIN+2++B2:EN'QTY+\n21:10'UNS+S'CNT+2:2'UNT+14+1'UNH+2+ORDERS:D:96A:UN'BGM+220+PO2'DTM+2:20270309:10\n2'NAD+BY+4000001::9++Kurz'LIN+1++C3:EN'QTY+21:1.250'UNS+S'UNT+8+2'UNZ+2+77'\n", charset: iso-8859-1}
    counts: {written: 2}
    rows:
      orders: [[PO1, SHOP, "Müller + O'Neil", 2027-03-08], [PO2, SHOP, Kurz, 2027-03-09]]
      items: [[PO1, A1, 2.5], [PO1, B2, 10], [PO2, C3, 1.25]]
  - about: Other separators
    before: DELETE FROM items; DELETE FROM orders
    input: {text: "UNA>|.! ~UNB|UNOC>3|SHOP>14|US>14|270301>1000|77~UNH|1|ORDERS>D>96A>UN~BGM|220|PO1|9~DTM|137>20270301>102~DTM|2>20270308>102~NAD|SU|4000002>>9~NAD|BY|4000001>>9||Müller + O'Neil~LIN|1||A1>EN~QTY|21>2,5~DTM|2>20270401>102~LIN|2||B2>EN~QTY|21>10~UNS|S~CNT|2>2~UNT|14|1~UNH|2|ORDERS>D>96A>UN~BGM|220|PO2~DTM|2>20270309>102~NAD|BY|4000001>>9||Kurz~LIN|1||C3>EN~QTY|21>1.250~UNS|S~UNT|8|2~UNZ|2|77~"}
    counts: {written: 2}
    rows:
      orders: [[PO1, SHOP, "Müller + O'Neil", 2027-03-08], [PO2, SHOP, Kurz, 2027-03-09]]
      items: [[PO1, A1, 2.5], [PO1, B2, 10], [PO2, C3, 1.25]]
