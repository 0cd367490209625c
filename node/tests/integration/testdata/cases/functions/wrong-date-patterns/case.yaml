about: A pattern with the wrong field is rejected in every place that has one.
problems:
  - {at: source.date_format, code: invalid, message: use MM for the month}
  - {at: source.fields.0.read, code: invalid, message: use MM for the month}
  - {at: targets.0.file.name, code: invalid, message: use HH}
  - {at: targets.0.fields.0.value.read, code: invalid, message: use mm for the minute}
  - {at: targets.0.fields.1.write, code: invalid, message: use HH}
  - {at: targets.0.fields.2.value.template, code: invalid, message: use ss for the second}
  - {at: targets.0.fields.3.value.args.1, code: invalid, message: use MM for the month}
  - {at: targets.0.fields.4.write, code: invalid, message: use yyyy for the year}
