about: The codes of a total, and the padding of blocks, must fit the layout.
problems:
  - {at: source.layout.0.pad_to, code: layout_padding}
  - {at: source.layout.1.columns.0.total.by, code: layout_code}
  - {at: source.layout.1.columns.1.total.include, code: required}
  - {at: source.layout.1.columns.2.total.include, code: duplicate}
  - {at: source.layout.1.columns.3.total.by, code: required}
  - {at: targets.0.file.layout.0.columns.1.total.op, code: layout_blocks}
