about: A job asks without retries, and asks again if other rows are absent at the time of the confirmation.
setup:
  - CREATE TABLE mirrored (sku integer UNIQUE, qty integer CHECK (qty >= 0))
  - INSERT INTO mirrored VALUES (1, 1), (2, 1), (3, 1), (4, 1)
  - CREATE TABLE articles (sku integer, qty integer)
  - INSERT INTO articles VALUES (1, 1), (5, 1)
runs:
  - error: confirm or decline
    removal: {reason: too_many, absent: 3, id: first}
    rows:
      mirrored: [[1, 1], [2, 1], [3, 1], [4, 1], [5, 1]]
  - error: confirm or decline
    removal: {reason: too_many, absent: 3, id: first}
  - before: UPDATE articles SET sku = 2 WHERE sku = 1
    action: confirm
    error: confirm or decline
    removal: {reason: too_many, absent: 3, id: second}
  - before: DELETE FROM articles WHERE sku = 2
    action: confirm
    error: confirm or decline
    removal: {reason: too_many, absent: 4, id: third}
  - action: confirm
    todo: []
    rows:
      mirrored: [[5, 1]]
