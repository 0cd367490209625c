// Package engine defines what the engines that run deployed packages have in common: their
// sources, build errors and test reports, and the host operations that need no node.
//
// It runs no code; its subpackages do.
package engine

import (
	"context"
	"encoding/json"
	"path"
	"slices"
	"strings"

	"signalbox.internal/node/library"
	"signalbox.internal/node/service"
)

// The names of the engines, as in service definitions.
const (
	TypeScript = "typescript"
	Python     = "python"
)

// Engine turns sources into modules. A package that cannot be served is a [*BuildError].
type Engine interface {
	// Load returns a package's module, which the caller closes.
	Load(ctx context.Context, src Source) (service.Module, error)
	// Check builds a package as Load does and retains nothing.
	Check(ctx context.Context, src Source) (Checked, error)
	// Test runs a package's tests. If ctx ends, the report has the results so far.
	Test(ctx context.Context, src Source, opts TestOptions) (TestReport, error)
}

// Source is a package of services.
type Source struct {
	Name     string            // of the package
	Hash     string            // content address of the files
	Files    map[string][]byte // by relative path with forward slashes
	Settings json.RawMessage   // a JSON object for ctx.settings; nil for none
	Stored   bool              // it was accepted before, so files that are not UTF-8 are tolerated
	Quiet    bool              // its warnings and the output of its top-level code are not logged
	Direct   []DirectService   // if set, they are served instead of the files, whose tests still run as scripts

	APIs map[string]*service.API // by the name of the service; see [service.Spec.API]
}

// Names returns the sorted names of the files for which keep is true.
func (s Source) Names(keep func(string) bool) []string {
	names := []string{}
	for name := range s.Files {
		if keep(name) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// SettingsObject returns the settings after checking that they are a JSON object.
func (s Source) SettingsObject() (json.RawMessage, error) {
	if len(s.Settings) == 0 || string(s.Settings) == "null" {
		return json.RawMessage("{}"), nil
	}
	var object map[string]json.RawMessage
	if err := json.Unmarshal(s.Settings, &object); err != nil {
		return nil, NewBuildError(s.Name, Message{Text: "the settings are not a JSON object: " + err.Error()})
	}
	if err := library.CheckDepth(s.Settings, 0); err != nil {
		return nil, NewBuildError(s.Name, Message{Text: "invalid settings: " + err.Error()})
	}
	return s.Settings, nil
}

// Of returns the engine for a package's files. Any TypeScript or JavaScript entry selects
// TypeScript, so Python helper scripts do not change the meaning of a package.
func Of(files map[string][]byte) string {
	found := TypeScript
	for name, text := range files {
		if IsScriptEntry(name) {
			return TypeScript
		}
		if IsPythonSource(name) || IsZatoServiceFile(name, text) {
			found = Python
		}
	}
	return found
}

// TextExtensions returns the extensions of the files that a script can import as strings.
func TextExtensions() []string {
	return []string{".txt", ".xml", ".xsd", ".xsl", ".csv", ".html", ".sql", ".md", ".tmpl", ".yaml", ".yml", ".graphql"}
}

// IsText reports whether a file of this name is text that a package imports.
func IsText(name string) bool {
	ext := path.Ext(name)
	return slices.Contains([]string{".ts", ".mts", ".js", ".mjs", ".json", ".py"}, ext) || slices.Contains(TextExtensions(), ext)
}

// IsScript reports whether a file is TypeScript or JavaScript code.
func IsScript(name string) bool {
	return slices.Contains([]string{".ts", ".mts", ".js", ".mjs"}, path.Ext(name)) && !strings.HasSuffix(name, ".d.ts") && !strings.HasSuffix(name, ".d.mts")
}

// IsScriptTest reports whether a file holds TypeScript or JavaScript tests.
func IsScriptTest(name string) bool {
	return IsScript(name) && strings.HasSuffix(strings.TrimSuffix(name, path.Ext(name)), ".test")
}

// IsScriptEntry reports whether a file's exports can be services: code in the root or under src, except tests.
func IsScriptEntry(name string) bool {
	return IsScript(name) && !IsScriptTest(name) && (!strings.Contains(name, "/") || strings.HasPrefix(name, "src/"))
}

// IsPython reports whether a file is Python code of the package's own, and not vendored.
func IsPython(name string) bool {
	return path.Ext(name) == ".py" && !strings.HasPrefix(name, "vendor/")
}

// IsPythonTest reports whether a file is named test_*.py or *_test.py, and not vendored.
func IsPythonTest(name string) bool {
	return IsPython(name) && (strings.HasPrefix(path.Base(name), "test_") || strings.HasSuffix(name, "_test.py"))
}

// IsPythonSource reports whether a file can declare Python services. conftest.py belongs to pytest.
func IsPythonSource(name string) bool {
	return IsPython(name) && !IsPythonTest(name) && path.Base(name) != "conftest.py"
}
