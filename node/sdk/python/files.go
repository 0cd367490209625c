// Package python holds the sources of the Python package signalbox: the SDK for services,
// its test kit, and the runtime of a worker process. They need only the standard library.
//
// It runs nothing; node/internal/runtime/engine/python does.
package python

import (
	"embed"
	"io/fs"
)

// The patterns name the files, so that bytecode caches are never embedded.
//
//go:embed worker.py signalbox/py.typed signalbox/*.py signalbox/*/*.py
var files embed.FS

// Files returns worker.py, which starts a worker, and the importable packages next to it.
func Files() fs.FS { return files }
