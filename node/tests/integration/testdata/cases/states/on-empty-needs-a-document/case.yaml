about: A column has no on_empty of its own, and a query parameter has no null.
problems:
  - {at: targets.0.fields.1.on_empty, code: inapplicable}
  - {at: targets.1.fields.0.on_empty, code: choice}
  - {at: targets.1.fields.1.on_empty, code: choice}
