about: A filter skips records before they are converted, and a file without its column fails.
runs:
  - input: ["id;status\n", {text: "{n};open\n", repeat: 6}, {text: "1{n};closed\n", repeat: 4}, "Total;\n"]
    counts: {written: 6, skipped: 5}
    rows:
      open_orders: [[1], [2], [3], [4], [5], [6]]
  - input: "id;status\n20;reopened\n"
    counts: {skipped: 1}
  - input: "id;state\n21;open\n"
    error: status
