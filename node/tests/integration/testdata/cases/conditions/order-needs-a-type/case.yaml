about: Two fields without a type are not ordered as text, in which 100 is less than 20.
problems: [{at: steps.0.filter.type, code: type_required, message: set it to decimal or date}]
