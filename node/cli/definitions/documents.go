package definitions

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/odb"
)

// readDocuments reads the files of definitions that paths mean: a file, a folder
// (every .yaml, .yml and .json file in it and below, hidden ones left out) or -
// for standard input.
func (a *app) readDocuments(paths []string) ([]projectapi.Document, error) {
	in := a.NewInput()
	var docs []projectapi.Document
	var empty []string
	var total, definitions int
	for _, p := range paths {
		files := []string{p}
		if command.IsDir(p) {
			var err error
			if files, err = documentFiles(p); err != nil {
				return nil, err
			}
			if len(files) == 0 {
				return nil, odb.Errorf(odb.Invalid, "read", p, "the folder contains no .yaml, .yml or .json files")
			}
		}
		for _, f := range files {
			text, err := in.Read(f)
			if err != nil {
				return nil, err
			}
			if total += len(text); total > command.MaxInput {
				return nil, odb.Errorf(odb.Invalid, "read", f, "the total size of the files exceeds %s", screen.FormatBytes(command.MaxInput))
			}
			definitions += odb.CountDocuments(text)
			if err := odb.CheckCount(definitions); err != nil {
				return nil, odb.Errorf(odb.Invalid, "read", f, "%w", err)
			}
			if f == "-" {
				f = "standard input"
			}
			if !odb.HasDocument(text) {
				empty = append(empty, f)
			}
			docs = append(docs, projectapi.Document{Name: strings.ToValidUTF8(filepath.ToSlash(f), "?"), Text: text})
		}
	}
	for _, f := range empty {
		if len(empty) == len(docs) {
			return nil, odb.Errorf(odb.Invalid, "read", f, "no definitions found")
		}
		a.Warn("no definitions found in %s", screen.Clean(f))
	}
	return docs, nil
}

// documentFiles lists the files of a folder in the order of their paths.
func documentFiles(dir string) ([]string, error) {
	var files []string
	err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return command.FileError(path, err)
		case path != dir && strings.HasPrefix(d.Name(), "."):
			if d.IsDir() {
				return fs.SkipDir
			}
			return nil
		case slices.Contains([]string{".yaml", ".yml", ".json"}, filepath.Ext(path)) && isPlainFile(path):
			files = append(files, path)
		}
		return nil
	})
	return files, err
}

func isPlainFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}
