about: The question has no examples if the channel hides content.
databases: sqlite
setup:
  - CREATE TABLE mirrored (sku integer UNIQUE, qty integer CHECK (qty >= 0))
  - INSERT INTO mirrored VALUES (1, 1), (2, 1), (3, 1), (4, 1)
runs:
  - input: "sku,qty\n1,1\n2,1\n3,1\n"
    error: confirm or decline
    removal: {reason: too_many, absent: 1, examples: []}
