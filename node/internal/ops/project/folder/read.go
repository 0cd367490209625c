// Package folder reads and writes a project on disk:
//
//	definitions/       YAML and JSON files, at any depth
//	packages/          one folder or one source file per package
//	.signalbox-export  the files that the last export wrote
//	.signalbox-source  the IDs of the project and of its definitions
//
// Everything else in the folder belongs to the user. The package does not contact a cluster.
package folder

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"signalbox.internal/node/internal/ops/project"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/odb"
)

const (
	definitionsDir = "definitions"
	packagesDir    = "packages"
	opRead         = "read project"
)

// Contents is what a project folder contains. Paths start with the folder as it was given.
type Contents struct {
	DefinitionFiles []string
	Packages        []deploy.Found
	Misplaced       []string // files of definitions in the project's root, which are not part of it
	Source          projectapi.ProjectSource
	SourceErr       error // why Source cannot be used; only a merge requires it
	Warnings        []string
}

// Read lists the definition files of a project and reads its packages.
func Read(dir string) (Contents, error) {
	var out Contents
	root := os.DirFS(dir)
	entries, err := os.ReadDir(dir)
	if err != nil {
		return out, fileError(opRead, dir, err)
	}
	for _, e := range entries {
		if holdsDefinitions(root, e) {
			out.Misplaced = append(out.Misplaced, filepath.Join(dir, e.Name()))
		}
	}
	definitions, skipped, err := definitionFiles(root)
	if err != nil {
		return out, fileError(opRead, dir, err)
	}
	packages, empty, err := packageEntries(root)
	if err != nil {
		return out, fileError(opRead, dir, err)
	}
	if len(definitions)+len(packages) == 0 {
		return out, odb.Errorf(odb.Invalid, opRead, dir,
			"no definitions or packages found; put YAML or JSON files into %s/ and one folder per package into %s/, or create them with signalbox export --project", definitionsDir, packagesDir)
	}
	for _, name := range within(dir, skipped) {
		out.Warnings = append(out.Warnings, fmt.Sprintf("%s is skipped, because its name does not end in .yaml, .yml or .json", name))
	}
	for _, name := range within(dir, empty) {
		out.Warnings = append(out.Warnings, fmt.Sprintf("%s is skipped, because it contains no code", name))
	}
	if out.Source, out.SourceErr = readSource(root); out.SourceErr == nil {
		out.SourceErr = markEdited(root, &out.Source, definitions, packages)
	}
	out.DefinitionFiles = within(dir, definitions)
	out.Packages, err = deploy.FindPackages(within(dir, packages)...)
	for _, p := range out.Packages {
		maps.DeleteFunc(p.Files, func(name string, _ []byte) bool { return project.Ignored(name) })
	}
	return out, err
}

func within(dir string, names []string) []string {
	paths := make([]string, len(names))
	for i, name := range names {
		paths[i] = filepath.Join(dir, filepath.FromSlash(name))
	}
	return paths
}

func isDefinitionFile(name string) bool {
	return slices.Contains([]string{".yaml", ".yml", ".json"}, strings.ToLower(path.Ext(name)))
}

// holdsDefinitions reports whether a file in the project's root is a file of definitions.
func holdsDefinitions(root fs.FS, e fs.DirEntry) bool {
	if !e.Type().IsRegular() || !isDefinitionFile(e.Name()) || project.Ignored(e.Name()) {
		return false
	}
	docs, err := readDocuments(root, e.Name())
	return err == nil && len(docs) > 0
}

// maxFile limits the size of a file that is read.
const maxFile = 64 << 20

// readFile reads a regular file. Opening anything else, such as a pipe, could block.
func readFile(root fs.FS, name string) ([]byte, error) {
	info, err := fs.Stat(root, name)
	switch {
	case err != nil:
		return nil, err
	case !info.Mode().IsRegular():
		return nil, fmt.Errorf("%s is not a regular file", name)
	case info.Size() > maxFile:
		return nil, fmt.Errorf("%s is larger than %d bytes", name, maxFile)
	}
	return fs.ReadFile(root, name)
}

func readDocuments(root fs.FS, name string) ([]odb.Document, error) {
	content, err := readFile(root, name)
	if err != nil {
		return nil, err
	}
	return odb.ParseDocuments(name, content)
}

// listFiles returns the files below a folder, which may be missing, except for ignored ones.
func listFiles(root fs.FS, dir string) (files []string, err error) {
	err = fs.WalkDir(root, dir, func(name string, d fs.DirEntry, err error) error {
		switch {
		case name == dir && errors.Is(err, fs.ErrNotExist):
		case err != nil:
			return err
		case d.IsDir() && (deploy.IsIgnored(d.Name()) || exists(root, path.Join(name, "pyvenv.cfg"))):
			return fs.SkipDir
		case !d.IsDir() && !project.Ignored(name):
			files = append(files, name)
		}
		return nil
	})
	return files, err
}

func exists(root fs.FS, name string) bool {
	_, err := fs.Stat(root, name)
	return err == nil
}

// definitionFiles lists the files of definitions, and the other files beside them that are not documentation.
func definitionFiles(root fs.FS) (files, skipped []string, err error) {
	all, err := listFiles(root, definitionsDir)
	for _, name := range all {
		info, err := fs.Stat(root, name)
		switch {
		case err != nil:
			return nil, nil, err
		case !info.Mode().IsRegular(): // skipping it would let --prune delete its definitions
			return nil, nil, fmt.Errorf("%s is not a regular file; links to folders are not followed", name)
		case isDefinitionFile(name):
			files = append(files, name)
		case !strings.EqualFold(path.Ext(name), ".md"):
			skipped = append(skipped, name)
		}
	}
	return files, skipped, err
}

// packageEntries lists the folders and source files that are packages, and the folders that have
// files but no code. Git leaves folders with only ignored files behind; those are omitted.
func packageEntries(root fs.FS) (packages, empty []string, err error) {
	entries, err := fs.ReadDir(root, packagesDir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil, nil
	}
	for _, e := range entries {
		name := path.Join(packagesDir, e.Name())
		if deploy.IsIgnored(e.Name()) {
			continue
		}
		if _, err := fs.Stat(root, name); err != nil { // such as a broken link
			return nil, nil, err
		}
		files, err := listFiles(root, name)
		switch {
		case err != nil:
			return nil, nil, err
		case slices.ContainsFunc(files, deploy.IsSource):
			packages = append(packages, name)
		case len(files) > 0 && files[0] != name:
			empty = append(empty, name)
		}
	}
	return packages, empty, err
}

func fileError(op, dir string, err error) error {
	if _, ours := errors.AsType[*odb.Error](err); ours {
		return fmt.Errorf("%s %s: %w", op, dir, err)
	}
	if errors.Is(err, fs.ErrNotExist) {
		return odb.Errorf(odb.NotFound, op, dir, "%w", err)
	}
	return odb.Errorf(odb.Invalid, op, dir, "%w", err)
}
