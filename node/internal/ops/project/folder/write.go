package folder

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"
	"strings"

	"signalbox.internal/node/internal/ops/project"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/hostfs"
)

const opWrite = "export project to"

// Export is what [Write] puts into a folder.
type Export struct {
	Definitions []projectapi.ProjectDefinition
	Packages    []deploy.Source
	Source      *projectapi.ProjectSource // nil if the cluster reports none
	Overwrite   bool                      // replace files that the user wrote or changed
}

// Result lists what [Write] did, with slash-separated paths within the folder.
type Result struct {
	Written  []string `json:"written"`
	Deleted  []string `json:"deleted"`
	Warnings []string `json:"warnings,omitempty"`
}

// EditedError lists the files that an export would overwrite although no export wrote their content.
type EditedError struct{ Files []string }

// Error implements error.
func (e *EditedError) Error() string {
	return "these files differ from the cluster and have changes that no export wrote; nothing was written:\n" + strings.Join(e.Files, "\n")
}

// Write creates or updates a project folder. Definitions and packages that the folder already has
// stay in their files. It deletes only unchanged files of an earlier export, and never accesses
// anything outside dir. If it returns an [*EditedError], it has changed nothing.
func Write(dir string, e Export) (Result, error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return Result{}, fileError(opWrite, dir, err)
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return Result{}, fileError(opWrite, dir, err)
	}
	defer root.Close() //nolint:errcheck // each file was closed and checked
	w := writer{root: root, files: root.FS(), wanted: map[string][]byte{}, next: manifest{}}
	w.result.Written, w.result.Deleted = []string{}, []string{}
	if err := w.run(e); err != nil {
		if _, edited := errors.AsType[*EditedError](err); edited {
			return w.result, &odb.Error{Op: opWrite, Key: dir, Kind: odb.Conflict, Err: err}
		}
		return w.result, fileError(opWrite, dir, err)
	}
	return w.result, nil
}

// writer decides on every file before it changes the first one.
type writer struct {
	root     *os.Root
	files    fs.FS
	previous manifest
	next     manifest          // the wanted files that contain nothing of the user's
	wanted   map[string][]byte // the content after the export
	result   Result

	source   []byte // the new source file; nil leaves it unchanged
	partial  bool
	renamed  map[string]bool // the former keys of a partial export's definitions
	replaced []string        // the files and folders that a partial export covers
}

func (w *writer) run(e Export) (err error) {
	if w.previous, err = readManifest(w.files); err != nil {
		return err
	}
	if err := w.placeSource(e.Source); err != nil {
		return err
	}
	if err := w.placeDefinitions(e.Definitions); err != nil {
		return err
	}
	if err := w.placePackages(e.Packages); err != nil {
		return err
	}
	names := slices.Sorted(maps.Keys(w.wanted))
	if err := hostfs.CheckNames(names); err != nil {
		return err
	}
	edited, err := w.editedFiles(names)
	if err != nil {
		return err
	}
	if len(edited) > 0 && !e.Overwrite {
		return &EditedError{Files: edited}
	}
	// Deleting comes first, because a file system may ignore the case that a new name differs in.
	if err := w.deleteStale(); err != nil {
		return err
	}
	for _, name := range names {
		written, err := w.write(name, w.wanted[name])
		if err != nil {
			return err
		}
		if written {
			w.result.Written = append(w.result.Written, name)
		}
	}
	if _, err := w.write(manifestFile, w.next.format()); err != nil {
		return err
	}
	if w.source != nil {
		if _, err := w.write(SourceFile, w.source); err != nil {
			return err
		}
	}
	return w.warnOfLocalCode()
}

// covers reports whether the export decides on a file.
func (w *writer) covers(name string) bool {
	return !w.partial || slices.ContainsFunc(w.replaced, func(entry string) bool { return strings.HasPrefix(name+"/", entry+"/") })
}

// own adds a file whose whole content comes from the cluster.
func (w *writer) own(name string, content []byte) {
	w.wanted[name], w.next[name] = content, digest(content)
}

func (w *writer) warn(format string, args ...any) {
	w.result.Warnings = append(w.result.Warnings, fmt.Sprintf(format, args...))
}

func (w *writer) editedFiles(names []string) (edited []string, err error) {
	for _, name := range names {
		content, err := readFile(w.files, name)
		switch {
		case errors.Is(err, fs.ErrNotExist):
		case err != nil:
			return nil, err
		case !project.SameText(content, w.wanted[name]) && !w.previous.wrote(name, content):
			edited = append(edited, name)
		}
	}
	return edited, nil
}

// deleteStale deletes the unchanged files of the previous export that this one lacks, and the
// folders that become empty.
func (w *writer) deleteStale() error {
	for _, name := range slices.Sorted(maps.Keys(w.previous)) {
		if _, wanted := w.wanted[name]; wanted {
			continue
		}
		if !w.covers(name) {
			w.next[name] = w.previous[name]
			continue
		}
		if content, err := readFile(w.files, name); err != nil || !w.previous.wrote(name, content) {
			continue
		}
		if err := w.remove(name); err != nil {
			return err
		}
		w.result.Deleted = append(w.result.Deleted, name)
		for dir := path.Dir(name); dir != "."; dir = path.Dir(dir) {
			if info, err := w.root.Lstat(dir); err != nil || !info.IsDir() || w.remove(dir) != nil {
				break
			}
		}
	}
	return nil
}

// write replaces a file unless it has the same text, and reports whether it did.
func (w *writer) write(name string, content []byte) (bool, error) {
	if old, err := readFile(w.files, name); err == nil && project.SameText(old, content) {
		return false, nil
	}
	if info, err := w.root.Lstat(name); err == nil && info.Mode()&fs.ModeSymlink != 0 {
		if err := w.remove(name); err != nil { // its target may be an unrelated file
			return false, err
		}
	}
	if err := w.root.MkdirAll(path.Dir(name), 0o755); err != nil {
		return false, err
	}
	return true, hostfs.Retry(func() error { return w.root.WriteFile(name, content, 0o644) })
}

func (w *writer) remove(name string) error {
	return hostfs.Retry(func() error { return w.root.Remove(name) })
}
