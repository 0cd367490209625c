about: After a change of the mapping, a PUT gets unchanged records again, and To do asks for a POST.
runs:
  - input: &prices "sku,price,cost\nA,11,3\nB,12,4\n"
    counts: {written: 2}
    requests: ['PUT /A {"price":"11"}', 'PUT /B {"price":"12"}', 'POST /news {"sku":"A","price":"11"}', 'POST /news {"sku":"B","price":"12"}']
  - about: A name does not affect a target.
    integration: renamed.yaml
    input: *prices
    counts: {skipped: 2}
  - integration: wrong-shop.yaml
    input: "sku,price,cost\nA,11,3\n"
    counts: {written: 1}
    requests: ['PUT /A {"price":"3"}']
  - integration: integration.yaml
    input: *prices
    counts: {written: 2}
    requests: ['PUT /A {"price":"11"}', 'PUT /B {"price":"12"}']
  - input: *prices
    counts: {skipped: 2}
  - integration: wrong.yaml
    input: "sku,price,cost\nA,11,3\nB,13,5\n"
    counts: {written: 2}
    requests: ['PUT /A {"price":"3"}', 'PUT /B {"price":"5"}', 'POST /news {"sku":"B","price":"5"}']
    todo: [unconfirmed_keys]
  - about: The question ends when every key has been delivered.
    input: "sku,price,cost\nA,11,6\nB,13,5\n"
    counts: {written: 1, skipped: 1}
    requests: ['PUT /A {"price":"6"}', 'POST /news {"sku":"A","price":"6"}']
