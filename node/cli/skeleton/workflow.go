package skeleton

import (
	"fmt"
	"path/filepath"
	"slices"
)

// WorkflowPackage creates a package with a workflow, its steps and its tests in dir, which must be
// missing or empty, and returns the names of its files.
func WorkflowPackage(dir string, inPython bool) ([]string, error) {
	kind, settings := "package", []string{"tsconfig.json", ".gitignore"}
	files := []string{"signalbox.yaml", filepath.Join("src", "fulfil.ts"), filepath.Join("src", "fulfil.test.ts")}
	if inPython {
		kind, settings = "python", []string{"pyproject.toml", ".gitignore"}
		files = []string{"signalbox.yaml", "fulfil.py", "test_fulfil.py"}
	}
	if _, err := create("workflow", dir, files); err != nil {
		return nil, err
	}
	if err := render(kind, dir, settings, nil); err != nil {
		return nil, fmt.Errorf("create package %s: %w", dir, err)
	}
	return slices.Concat(settings, files), nil
}
