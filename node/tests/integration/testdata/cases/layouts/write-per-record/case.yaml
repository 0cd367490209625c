about: A file per record takes its header from the record, and has a line for each element of its lists.
runs:
  - input: |
      [{"id": "7", "boxes": [{"code": "X", "items": [{"sku": "A;1", "price": 1.5}, {"sku": "B", "price": 2}]}, {"code": "Y", "items": []}]},
       {"id": "8", "boxes": [{"code": "=1+1", "items": []}]}]
    counts: {written: 1, rejected: 1}
    rejections: [{line: 2, reason: formula}]
    files:
      7.csv: |
        H;7
        B;X;2
        I;"A;1";1,5
        I;B;2
        B;Y;0
        T;3,5
