about: Two targets cannot write one file, even if its name differs in case.
problems: [{at: targets.1.file.name, code: file_shared, message: north}]
