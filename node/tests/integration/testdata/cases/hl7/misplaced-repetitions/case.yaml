about: A path through repetitions that cannot work is rejected before it runs.
problems:
  - {at: steps.0.each, code: invalid, message: cannot add a value to the repetitions}
  - {at: targets.0.fields.0.value, code: field_repeated}
  - {at: targets.0.fields.1.value, code: invalid, message: "[] after a segment or a field"}
  - {at: targets.0.fields.2.value.args.0, code: invalid, message: "[] after a segment or a field"}
