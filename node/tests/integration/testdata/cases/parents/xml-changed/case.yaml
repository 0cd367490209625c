about: A record has changed if a field around it has, but not if only an unused one has.
runs:
  - input: {text: '<?xml version="1.0" encoding="ISO-8859-1"?><list shop="Süd" at="1"><item><sku>A</sku></item><currency>EUR</currency></list>', charset: iso-8859-1}
    counts: {written: 1}
    requests: ['PUT /prices {"sku":"A","shop":"Süd","currency":"EUR"}']
  - input: '<list shop="Süd" at="2"><item><sku>A</sku></item><currency>EUR</currency></list>'
    counts: {skipped: 1}
  - input: '<list shop="Süd" at="3"><item><sku>A</sku></item><currency>CHF</currency></list>'
    counts: {written: 1}
    requests: ['PUT /prices {"sku":"A","shop":"Süd","currency":"CHF"}']
