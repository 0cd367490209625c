package folder

import (
	"fmt"
	"io/fs"
	"maps"
	"net/url"
	"path"
	"slices"
	"strings"

	"signalbox.internal/node/internal/ops/project"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/internal/runtime/engine/quickjs"
	"signalbox.internal/odb"
)

// placePackages assigns each package to the folder or file that already has it, or to a new folder.
func (w *writer) placePackages(packages []deploy.Source) error {
	entries, _, err := packageEntries(w.files)
	if err != nil {
		return err
	}
	located, taken := map[string]string{}, map[string]bool{}
	for _, entry := range entries {
		located[packageName(w.files, entry)], taken[strings.ToLower(entry)] = entry, true
	}
	for _, p := range packages {
		if err := odb.CheckName(p.Name); err != nil {
			return err
		}
		dir, ok := located[p.Name]
		if !ok {
			if dir = path.Join(packagesDir, fileName(p.Name)); taken[strings.ToLower(dir)] {
				dir = path.Join(packagesDir, encodeFirst(fileName(p.Name)))
			}
			if taken[strings.ToLower(dir)] {
				return fmt.Errorf("the folder %s for the package %s contains another package; rename that folder", dir, p.Name)
			}
			taken[strings.ToLower(dir)] = true
		}
		w.replaced = append(w.replaced, dir)
		if ok && isFile(w.files, dir) {
			p.Files = maps.Clone(p.Files)
			delete(p.Files, quickjs.DependencyFile) // it is generated from node_modules whenever the file is read
			if !fitsFile(p, path.Base(dir)) {
				return fmt.Errorf("the package %s no longer consists of the file %s; move that file into the folder %s", p.Name, dir, path.Join(packagesDir, fileName(p.Name)))
			}
			dir = packagesDir
		}
		if err := w.placeFiles(dir, p); err != nil {
			return err
		}
	}
	return nil
}

func (w *writer) placeFiles(dir string, p deploy.Source) error {
	folded := map[string]string{}
	for _, name := range slices.Sorted(maps.Keys(p.Files)) {
		if !deploy.IsPlainPath(name) {
			return fmt.Errorf("the package %s has the invalid file name %q", p.Name, name)
		}
		if project.Ignored(name) {
			w.warn("package %s: %s was not exported, because a project omits hidden files, backups and node_modules", p.Name, name)
			continue
		}
		if other, twice := folded[strings.ToLower(name)]; twice {
			w.warn("package %s: %s and %s are the same file on Windows and macOS; rename one of them", p.Name, other, name)
		}
		folded[strings.ToLower(name)] = name
		w.own(path.Join(dir, name), p.Files[name])
	}
	return nil
}

func isFile(root fs.FS, name string) bool {
	info, err := fs.Stat(root, name)
	return err == nil && !info.IsDir()
}

// packageName returns the name that a deployment would give the package in a folder or file.
func packageName(root fs.FS, entry string) string {
	src := deploy.Source{Name: path.Base(entry)}
	if isFile(root, entry) {
		return odb.CleanName(strings.TrimSuffix(src.Name, path.Ext(src.Name)))
	}
	if decoded, err := url.PathUnescape(src.Name); err == nil {
		src.Name = decoded
	}
	if settings, err := readFile(root, path.Join(entry, "signalbox.yaml")); err == nil {
		src.Files = map[string][]byte{"signalbox.yaml": settings}
		_, _ = src.Check() // it sets the name; with invalid settings, that of the folder remains
	}
	return odb.CleanName(src.Name)
}

// fitsFile reports whether a package consists of one source file and at most its test.
func fitsFile(p deploy.Source, file string) bool {
	_, present := p.Files[file]
	for name := range p.Files {
		present = present && deploy.BelongsTo(file, name)
	}
	return present
}

// warnOfLocalCode reports the files that make a package in the folder differ from the cluster.
func (w *writer) warnOfLocalCode() error {
	entries, _, err := packageEntries(w.files)
	for _, entry := range entries {
		files, err := listFiles(w.files, entry)
		if err != nil {
			return err
		}
		files = slices.DeleteFunc(files, func(name string) bool { _, ok := w.wanted[name]; return ok || !w.covers(name) })
		if len(files) == 1 {
			w.warn("%s is not in the cluster and was left in place, so a plan is not empty", files[0])
		} else if len(files) > 1 {
			w.warn("%s and %d more files of %s are not in the cluster and were left in place, so a plan is not empty", files[0], len(files)-1, entry)
		}
	}
	return err
}
