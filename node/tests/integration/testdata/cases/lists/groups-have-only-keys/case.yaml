about: A group has no field in which its members can differ.
problems:
  - {at: steps.0.list.by.1, code: list_by}
  - {at: targets.0.fields.0.value, code: field_unavailable}
