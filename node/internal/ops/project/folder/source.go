package folder

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/ops/project"
)

// SourceFile holds a project's [api.ProjectSource] as JSON.
const SourceFile = ".signalbox-source"

// readSource returns the zero value if the project has no source file.
func readSource(root fs.FS) (source api.ProjectSource, err error) {
	content, err := readFile(root, SourceFile)
	if errors.Is(err, fs.ErrNotExist) {
		return source, nil
	}
	if err != nil {
		return source, err
	}
	text, _ := project.Text(content)
	if err = json.Unmarshal([]byte(text), &source); err == nil && source.ID == "" {
		err = errors.New("id is required")
	}
	if err != nil {
		return source, fmt.Errorf("%s is invalid: %w; restore it from version control, or delete it and export again", SourceFile, err)
	}
	return source, nil
}

// placeSource decides on the source file, and on the definitions that a partial export removes
// because they have another name now.
func (w *writer) placeSource(exported *api.ProjectSource) error {
	if exported == nil { // an older release
		return nil
	}
	w.partial = exported.Partial
	old, err := readSource(w.files)
	if err != nil {
		return err
	}
	if old.ID != "" && old.ID != exported.ID {
		w.warn("%s names another source and was left unchanged, so this cluster's renames are not recorded; delete it to make this cluster the source", SourceFile)
		return nil
	}
	next := *exported
	if w.partial && old.ID != "" {
		next = w.extend(old, next)
	}
	text, err := json.MarshalIndent(next, "", "  ")
	w.source = append(text, '\n')
	return err
}

// extend adds a partial export to the folder's source. A complete project retains its revision,
// because the rest of it is no newer than that.
func (w *writer) extend(old, part api.ProjectSource) api.ProjectSource {
	ids, all := map[string]bool{}, maps.Clone(part.Definitions)
	for key, d := range part.Definitions {
		before, existed := old.Definitions[key]
		d.Dependency = d.Dependency && (!existed || before.Dependency)
		ids[d.ID], all[key] = d.ID != "", d
	}
	w.renamed = map[string]bool{}
	for key, d := range old.Definitions {
		if _, exported := all[key]; !exported && ids[d.ID] {
			w.renamed[key] = true
		} else if !exported && all != nil {
			all[key] = d
		}
	}
	if old.Definitions = all; old.Partial {
		old.Revision = part.Revision
	}
	return old
}
