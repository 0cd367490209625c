package folder

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/api/merge"
	"signalbox.internal/node/internal/promote"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/odb"
)

// SourceFile holds a project's [projectapi.ProjectSource] as JSON.
const SourceFile = ".signalbox-source"

// readSource returns the zero value if the project has no source file.
func readSource(root fs.FS) (source projectapi.ProjectSource, err error) {
	content, err := readFile(root, SourceFile)
	if errors.Is(err, fs.ErrNotExist) {
		return source, nil
	}
	if err != nil {
		return source, err
	}
	text, _ := promote.Text(content)
	if err = json.Unmarshal([]byte(text), &source); err == nil && source.ID == "" {
		err = errors.New("id is required")
	}
	if err != nil {
		return projectapi.ProjectSource{}, fmt.Errorf("%s is invalid: %w; restore it from version control, or delete it and export again", SourceFile, err)
	}
	return source, nil
}

// markEdited marks the definitions and packages in files that differ from the last export.
func markEdited(root fs.FS, source *projectapi.ProjectSource, definitions, packages []string) error {
	if source.Definitions == nil { // no cluster exported it
		return nil
	}
	exported, err := readManifest(root)
	if err != nil {
		return err
	}
	edited := func(name string) bool {
		content, err := readFile(root, name)
		return err != nil || !exported.wrote(name, content)
	}
	mark := func(key string) {
		d := source.Definitions[key]
		d.Edited = true
		source.Definitions[key] = d
	}
	for _, name := range definitions {
		if edited(name) {
			docs, _ := readDocuments(root, name) //nolint:errcheck // the cluster reports it
			for _, doc := range docs {
				mark(doc.Kind + "/" + odb.CleanName(doc.Name))
			}
		}
	}
	for _, entry := range packages {
		files, err := listFiles(root, entry)
		changed := err != nil || slices.ContainsFunc(files, edited)
		for name := range exported {
			changed = changed || strings.HasPrefix(name, entry+"/") && !exists(root, name)
		}
		if changed {
			mark(merge.KindPackage + "/" + packageName(root, entry))
		}
	}
	return nil
}

// placeSource decides on the source file, and on the definitions that a partial export removes
// because they have another name now.
func (w *writer) placeSource(exported *projectapi.ProjectSource) error {
	if exported == nil {
		return nil
	}
	w.partial = exported.Partial
	old, err := readSource(w.files)
	if err != nil {
		// After a conflict in Git, the file still names its cluster, which can write all of it again.
		if content, readErr := readFile(w.files, SourceFile); readErr != nil || w.partial || !bytes.Contains(content, []byte(strconv.Quote(exported.ID))) {
			w.warn("%v", err)
			return nil
		}
		w.warn("%s was invalid and has been replaced", SourceFile)
	}
	if old.ID != "" && old.ID != exported.ID {
		w.warn("%s names another source and was left unchanged, so this cluster's renames are not recorded; delete it to make this cluster the source", SourceFile)
		return nil
	}
	next := *exported
	if old.LastDeletion <= next.Revision { // the cluster's history expires
		next.LastDeletion = max(next.LastDeletion, old.LastDeletion)
	}
	if w.partial && old.ID != "" {
		next = w.extend(old, next)
	}
	next.Revision = 0 // every export would change it, so any two Git branches would conflict
	text, err := json.MarshalIndent(next, "", "  ")
	w.source = append(text, '\n')
	return err
}

// extend adds a partial export to the folder's source.
func (w *writer) extend(old, part projectapi.ProjectSource) projectapi.ProjectSource {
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
	old.Definitions = all
	return old
}
