about: Settings without an effect, an order without a type, and paths that are out of reach are rejected by name.
problems:
  - {at: steps.0.list.on_missing, code: inapplicable}
  - {at: steps.1.list.sort.0.type, code: type_required}
  - {at: steps.1.list.sort.1.field, code: sort_field}
  - {at: steps.2.list.sort, code: inapplicable}
  - {at: steps.3.list.pick, code: choice}
  - {at: steps.3.list.from, code: required}
  - {at: steps.4.list.from, code: list_scope}
  - {at: steps.5.list.where.field, code: field_repeated}
  - {at: steps.6.list.sort, code: limit, message: "16"}
  - {at: targets.0.fields.0.value, code: field_repeated}
  - {at: targets.0.fields.1.value, code: field_unavailable}
