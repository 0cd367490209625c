about: A workbook with more than 250 sheets fails the run.
runs:
  - input: ["sku,qty\n", {text: "A{n},1\n", repeat: 251}]
    error: more than 250 sheets
