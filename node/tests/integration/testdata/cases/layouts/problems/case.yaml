about: A layout that no file can have is an error.
problems:
  - {at: source.layout.0.under, code: layout_under}
  - {at: source.layout.0.columns.0.width, code: required}
  - {at: source.layout.0.columns.1.total, code: layout_total_once}
  - {at: source.layout.1.columns.0.name, code: layout_name}
  - {at: source.layout.1.columns.0.fill, code: layout_fill}
  - {at: source.layout.2.columns.0.total.from, code: layout_total}
  - {at: source.layout.1.starts, code: layout_starts}
  - {at: source.records, code: layout_records}
  - {at: targets.0.fields.1.value, code: layout_total_mapped}
  - {at: targets.0.fields.2.to, code: layout_field}
  - {at: targets.0.fields.0.value, code: field_per_run}
