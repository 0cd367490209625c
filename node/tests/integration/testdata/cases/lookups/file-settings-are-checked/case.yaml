about: The compiler rejects the settings and combinations of a file that cannot be right.
problems:
  - {at: steps.0.lookup.file.name, code: lookup_in_source}
  - {at: steps.1.lookup.file.name, code: field_per_run}
  - {at: steps.2.lookup.file.delimiter, code: invalid}
  - {at: steps.2.lookup.file.max_wait, code: lookup_wait}
  - {at: steps.2.lookup.file.match, code: required}
  - {at: steps.3.lookup.unmatched, code: inapplicable}
  - {at: steps.4.lookup.sort, code: inapplicable}
  - {at: steps.6.lookup.unmatched, code: unmatched_order}
  - {at: targets.0.fields.0.value, code: field_unavailable}
