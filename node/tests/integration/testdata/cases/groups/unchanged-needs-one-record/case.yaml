about: A group cannot be sent unchanged, because its first record would stand for all.
problems: [{at: targets.0.unchanged, code: group_unchanged}]
