package skeleton

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"

	"signalbox.internal/odb/hostfs"
)

// Sources writes files, given by their slash-separated paths, into the TypeScript package in
// dir, and returns their names. With isNew, dir must be missing or empty, and also gets the
// settings of a new package and the SDK's types.
func Sources(dir string, sources map[string]string, isNew bool) (files []string, err error) {
	if err := hostfs.CheckNames(slices.Collect(maps.Keys(sources))); err != nil {
		return nil, fmt.Errorf("write into package %s: %w", dir, err)
	}
	if isNew {
		if files, err = create("package", dir, []string{"tsconfig.json", ".gitignore"}); err != nil {
			return nil, err
		}
		if _, err := Types(dir); err != nil {
			return nil, err
		}
	}
	for _, path := range slices.Sorted(maps.Keys(sources)) {
		name := filepath.FromSlash(path)
		if err := write(filepath.Join(dir, name), []byte(sources[path])); err != nil {
			return nil, fmt.Errorf("write into package %s: %w", dir, err)
		}
		files = append(files, name)
	}
	return files, nil
}
