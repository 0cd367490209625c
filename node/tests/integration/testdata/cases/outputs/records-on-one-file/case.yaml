about: Routes can share a name template. A record whose file another record has written, in any case and for any target, is rejected.
runs:
  - input: "region,id,sku\nNorth,a,1\nNorth,A,2\nSouth,a,3\nSouth,b,4\n"
    counts: {written: 2, rejected: 2}
    rejections: [{line: 3, reason: has the file name A.json}, {line: 4, reason: has the file name a.json}]
    files: {a.json: "{\"sku\":\"1\"}\n", b.json: "{\"sku\":\"4\"}\n"}
