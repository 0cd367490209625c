package config

func python() []setting {
	return []setting{
		{
			key: "python", flag: "python",
			help:  "Path or name of the interpreter for Python services (CPython 3.10 or newer), such as python3 or a virtual environment's bin/python. If empty, Python is disabled. Python code is not sandboxed.",
			field: func(c *Config) value { return textValue{&c.Python, anyText} },
		},
		{
			key: "python_memory", def: "512MiB",
			help:  "Memory limit for the worker process of each Python package. A worker that exceeds it is killed, and its calls fail.",
			field: func(c *Config) value { return sizeValue{&c.PythonMemory, 32 << 20, 1 << 40} },
		},
		{
			key: "python_threads", def: "32",
			help:  "Maximum number of concurrent calls per Python package. Additional calls wait.",
			field: func(c *Config) value { return intValue{&c.PythonThreads, 1, 200} },
		},
		{
			key: "python_env", def: "TZ,LD_LIBRARY_PATH",
			help:  "Comma-separated names of the node's environment variables that Python workers receive.",
			field: func(c *Config) value { return textValue{&c.PythonEnv, anyText} },
		},
		{
			key:   "python_paths",
			help:  "Comma-separated directories that Python services may read and write directly. Where the kernel offers Landlock, they otherwise have only their package, a temporary directory and read access to the system.",
			field: func(c *Config) value { return textValue{&c.PythonPaths, anyText} },
		},
	}
}
