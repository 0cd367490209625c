about: A text that doubles in each step ends at the memory limit of its call, and the node continues.
runs:
  - input: "price;clean\nabc;N\n"
    error: memory
