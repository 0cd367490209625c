about: A reply that could not be sent, or would not be, is an error of the model.
problems:
  - {at: targets.0.when, code: reply_condition}
  - {at: targets.1, code: reply_order}
  - {at: targets.2.when, code: reply_last}
  - {at: targets.0.each, code: inapplicable}
  - {at: targets.0.fields.1.to, code: reply_body}
  - {at: targets.0.fields.2.to, code: reply_field}
  - {at: targets.0.fields.3.to, code: reply_header}
  - {at: targets.0.fields.4.value, code: reply_type}
  - {at: targets.0.fields.5.to, code: reply_header}
  - {at: targets.0.reply.status, code: range}
  - {at: targets.2.fields.1.to, code: reply_root}
  - {at: targets.2.reply.status, code: reply_bodiless}
