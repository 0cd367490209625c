about: A numeric column returns 2.375, which no value could show to be a fraction, so its type must be declared.
databases: [sqlite]
problems:
  - {at: targets.0.fields.1.value, code: column_type_required, message: source.fields}
