about: An asynchronous channel has responded before the run starts.
problems: [{at: targets.0.reply, code: reply_source}]
