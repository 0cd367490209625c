package python

import (
	"path/filepath"
	"strings"

	"signalbox.internal/node/config"
)

// workersFolder is the folder in a node's data directory for the runtime and unpacked packages.
const workersFolder = "python-workers"

// NodeConfig returns the configuration for a node's settings. env looks up the node's environment
// and may be nil. budget is the memory for the calls of all engines, or 0 if it is unknown.
func NodeConfig(c config.Config, env func(string) (string, bool), budget int64) Config {
	cfg := Config{
		Interpreter: c.Python, Node: c.Name, Dir: filepath.Join(c.Dir, workersFolder), Hidden: []string{c.Dir, "/etc/signalbox"},
		WorkerMemory: c.PythonMemory, Memory: budget / 4 * 3, Threads: c.PythonThreads,
	}
	absolute := func(path string) string {
		if filepath.IsAbs(path) {
			return path
		}
		return filepath.Join(c.Dir, path)
	}
	if strings.ContainsAny(c.Python, `/\`) {
		cfg.Interpreter = absolute(c.Python)
	}
	for _, path := range commaList(c.PythonPaths) {
		cfg.Writable = append(cfg.Writable, absolute(path))
	}
	for _, name := range append(commaList(c.PythonEnv), "TZ") { // workers use the time zone of the node
		if env == nil {
			break
		}
		if value, ok := env(name); ok {
			cfg.Env = append(cfg.Env, name+"="+value)
		}
	}
	return cfg
}

func commaList(text string) (items []string) {
	for item := range strings.SplitSeq(text, ",") {
		if item = strings.TrimSpace(item); item != "" {
			items = append(items, item)
		}
	}
	return items
}
