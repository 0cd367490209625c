about: A pattern that is missing, invalid or too long is reported before the integration runs.
problems:
  - {at: steps.0.filter.value, code: pattern, message: missing closing )}
  - {at: steps.1.filter.value, code: required}
  - {at: steps.2.filter.other, code: inapplicable}
  - {at: steps.3.compute.args.1, code: pattern}
  - {at: steps.4.compute.args.1, code: pattern, message: 1000 bytes}
