about: The positions of a group's members need the whole group, so the limit of $rows applies instead of numbers that start again.
runs:
  - input: ["order;sku\n", {text: "1;S{n}\n", repeat: 10001}]
    error: "10,000 records"
