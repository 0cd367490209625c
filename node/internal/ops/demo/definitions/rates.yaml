# Euro reference rates: the central bank's XML in, conversions out.

kind: channel
name: demo.rates.store
spec:
  description: Accepts the European Central Bank's daily reference rates in their published format.
  method: POST
  path: /demo/rates
  service: rates.store
  body: xml
  params: separate # the input is the document and nothing else
  xml:
    # Prefixes that the service sees, regardless of the sender's; _ means "no prefix".
    namespaces:
      gesmes: http://www.gesmes.org/xml/2002-08-01
      _: http://www.ecb.int/vocabulary/2002-08-01/eurofxref
    arrays: [Cube/Cube/Cube] # always an array, even with a single element
---
kind: channel
name: demo.rates.convert
spec:
  description: "Converts an amount: /demo/convert?from=USD&to=PLN&amount=10"
  method: GET
  path: /demo/convert
  service: rates.convert
  body: none
