about: A price that becomes empty passes the step changed, and each field sends what its on_empty states.
runs:
  - input: "sku;price;sale\nA;10;8\nB;5;4\n"
    counts: {written: 2}
    requests:
      - PATCH /items/A {"price":10,"sale":8,"label":"8","note":"8","legacy":null}
      - PATCH /items/B {"price":5,"sale":4,"label":"4","note":"4","legacy":null}
  - input: "sku;price;sale\nA;10;\nB;5;4\n"
    counts: {written: 1, skipped: 1}
    requests:
      - PATCH /items/A {"price":10,"sale":null,"label":"","legacy":null}
