about: An expression that hides which fields of a group it reads is invalid.
problems: [{at: targets.0.fields.0.value.expression, code: group_expression}]
