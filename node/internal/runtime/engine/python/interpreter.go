package python

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"time"
)

// Interpreter describes a usable CPython installation.
type Interpreter struct {
	Path    string // absolute; the real interpreter if the configured one is a launcher
	Version string // such as 3.12.1
}

// probe also runs in Python 2, so that the error can name the version.
const probe = `import json, platform, sys
print(json.dumps({"Path": sys.executable, "Version": platform.python_version(), "Name": platform.python_implementation(), "Recent": sys.version_info >= (3, 10)}))`

// Find runs an interpreter, given by path or name, and checks that it is CPython 3.10 or newer.
func Find(ctx context.Context, name string) (Interpreter, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, name, "-E", "-s", "-c", "import sys; del sys.path[0]\n"+probe)
	cmd.WaitDelay = time.Second
	out, err := cmd.Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		err = fmt.Errorf("%w: %.300s", err, exit.Stderr)
	}
	if err != nil {
		return Interpreter{}, fmt.Errorf("cannot run the Python interpreter %s: %w", name, err)
	}
	var found struct {
		Interpreter
		Name   string
		Recent bool
	}
	if json.Unmarshal(out, &found) != nil || found.Path == "" {
		return Interpreter{}, fmt.Errorf("%s is not a Python interpreter", name)
	}
	if found.Name != "CPython" || !found.Recent {
		return Interpreter{}, fmt.Errorf("%s is %s %s, but CPython 3.10 or newer is required", name, found.Name, found.Version)
	}
	return found.Interpreter, nil
}

// Interpreter returns the configured interpreter. The error says how to enable or repair Python.
func (e *Engine) Interpreter(ctx context.Context) (Interpreter, error) {
	node := "node " + e.cfg.Node
	if e.cfg.Node == "" {
		node = "this host"
	}
	if e.cfg.Interpreter == "" {
		return Interpreter{}, fmt.Errorf(`%s has Python disabled; to enable it, set python = "python3" in node.toml or SIGNALBOX_PYTHON=python3 `+
			"and restart the node, or use signalbox up --python", node)
	}
	e.setup.Lock()
	defer e.setup.Unlock()
	if e.interpreter.Path == "" {
		found, err := Find(ctx, e.cfg.Interpreter)
		if err != nil {
			return found, fmt.Errorf("%s has no usable Python: %w; install it, or set SIGNALBOX_PYTHON to its path", node, cmp.Or(ctx.Err(), err))
		}
		e.interpreter = found
		e.log.InfoContext(ctx, "Python enabled", "interpreter", found.Path, "version", found.Version)
	}
	return e.interpreter, nil
}
