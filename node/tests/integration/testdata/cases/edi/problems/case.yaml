about: Paths that cannot be in a message are errors.
problems:
  - {at: source.layout.0.name, code: edi_tag}
  - {at: targets.0.fields.0.value, code: edi_path}
  - {at: targets.0.fields.1.value, code: edi_loop}
  - {at: targets.0.fields.2.value, code: parent_missing}
