about: A copy of a segment or a repetition has only single fields.
problems:
  - {at: targets.0.fields.0.value, code: list_hl7}
  - {at: targets.0.fields.1.value, code: list_hl7}
  - {at: targets.0.fields.2.value, code: list_hl7}
