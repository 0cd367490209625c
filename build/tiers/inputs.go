package main

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
)

// inputs describes the files of the repository that a suite depends on.
type inputs struct {
	packages []string // with their tests, test data and dependencies, as patterns of the go command
	binaries []string // main packages that the suite builds, with their dependencies
	paths    []string // prefixes of further files
	ui       bool     // the frontend, and the files that it refers to
	e2e      bool     // with ui: the files that the browser tests refer to, instead of those of its unit tests
}

var (
	// importPath matches an import of this module, and a package that a test passes to the go command.
	importPath = regexp.MustCompile(`"signalbox\.internal/([\w/]+)"`)
	embedLine  = regexp.MustCompile(`\n//go:embed (.*)`)
	// goPath matches the start of a path that leaves the package, as one string or as arguments of Join.
	goPath = regexp.MustCompile(`"(?:\.\.(?:/|", "))+[\w./-]*|= "\.\."`)
	uiPath = regexp.MustCompile(`\.\./[./]*\w[\w./-]*`)
	// testVariable matches the variables through which make passes binaries to tests.
	testVariable = regexp.MustCompile(`SIGNALBOX_TEST_\w+`)
)

// snapshot holds the repository's files. It derives dependencies from their text and ignores
// build constraints, so it can select too many files but covers every platform.
type snapshot struct {
	text  map[string]string   // by path
	owned map[string][]string // paths, by the nearest directory that is a Go package
}

func readSnapshot(root fs.FS) (*snapshot, error) {
	t := &snapshot{text: map[string]string{}, owned: map[string][]string{}}
	packages := map[string]bool{".": true}
	err := fs.WalkDir(root, ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && isOutput(name):
			return fs.SkipDir
		case !d.Type().IsRegular():
			return nil
		}
		if path.Ext(name) == ".go" && !strings.Contains(name, "/testdata/") {
			packages[path.Dir(name)] = true
		}
		text, err := fs.ReadFile(root, name)
		t.text[name] = string(text)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("read the inputs of suites: %w", err)
	}
	for name := range t.text {
		dir := path.Dir(name)
		for !packages[dir] {
			dir = path.Dir(dir)
		}
		t.owned[dir] = append(t.owned[dir], name)
	}
	return t, nil
}

// isOutput reports whether tools write a directory.
func isOutput(dir string) bool {
	if path.Base(dir) == "node_modules" {
		return !strings.Contains(dir, "/testdata/")
	}
	return path.Base(dir) == "__pycache__" || slices.Contains([]string{".git", ".tools", "dist", "build/dev", "frontend/dist"}, dir)
}

// closure collects the files that a suite depends on.
type closure struct {
	*snapshot
	files     map[string]bool
	visited   map[string]bool // dependencies
	variables map[string]bool // that its Go code mentions
}

func (t *snapshot) closureOf(in inputs) *closure {
	c := &closure{snapshot: t, files: map[string]bool{}, visited: map[string]bool{}, variables: map[string]bool{}}
	for _, prefix := range in.paths {
		c.addPrefix(prefix)
	}
	for _, pattern := range in.packages {
		for dir := range t.owned {
			if matchesPackage(pattern, dir) {
				c.addTests(dir)
			}
		}
	}
	for _, pattern := range in.binaries {
		c.addDependency(path.Clean(pattern))
	}
	if in.ui {
		c.addUI(in.e2e)
	}
	return c
}

func (c *closure) addPrefix(prefix string) {
	for name := range c.text {
		if prefix == "." || strings.HasPrefix(name, prefix) {
			c.files[name] = true
		}
	}
}

// addTests adds a package with its tests, its test data and the files that its tests refer to.
func (c *closure) addTests(dir string) {
	c.addDependency(dir)
	for _, name := range c.owned[dir] {
		if path.Base(name) == "DESIGN.md" {
			continue
		}
		c.addFile(name)
		if strings.HasSuffix(name, "_test.go") {
			for _, literal := range goPath.FindAllString(c.text[name], -1) {
				relative := strings.Trim(strings.ReplaceAll(literal, `", "`, "/"), `= "`)
				c.addPrefix(path.Join(dir, relative))
			}
		}
	}
}

// addDependency adds what is compiled into a package. The test kits in build also run the scripts in their folders.
func (c *closure) addDependency(dir string) {
	if c.visited[dir] {
		return
	}
	c.visited[dir] = true
	c.files["go.mod"] = true
	c.files["go.sum"] = true
	for _, name := range c.owned[dir] {
		compiled := path.Dir(name) == dir && slices.Contains([]string{".go", ".s"}, path.Ext(name))
		if (compiled || strings.HasPrefix(dir, "build/")) && !strings.HasSuffix(name, "_test.go") {
			c.addFile(name)
		}
	}
}

// addFile adds a file, and what it imports and embeds if it is Go source.
func (c *closure) addFile(name string) {
	c.files[name] = true
	if path.Ext(name) != ".go" {
		return
	}
	text := c.text[name]
	for _, found := range importPath.FindAllStringSubmatch(text, -1) {
		c.addDependency(found[1])
	}
	for _, found := range embedLine.FindAllStringSubmatch(text, -1) {
		for pattern := range strings.FieldsSeq(found[1]) {
			prefix, _, _ := strings.Cut(strings.TrimPrefix(pattern, "all:"), "*")
			c.addPrefix(path.Join(path.Dir(name), prefix))
		}
	}
	for _, variable := range testVariable.FindAllString(text, -1) {
		c.variables[variable] = true
	}
}

// addUI adds the frontend and the files that it imports, relative to a module, or reads, relative to its root.
func (c *closure) addUI(e2e bool) {
	const root = "frontend"
	c.addPrefix(root + "/")
	for name, text := range c.text {
		used := strings.HasPrefix(name, root+"/src/") || strings.HasPrefix(name, root+"/templates/")
		if e2e {
			used = strings.HasPrefix(name, root+"/e2e/") || used && !strings.Contains(name, ".test.")
		}
		if !used {
			continue
		}
		for _, literal := range uiPath.FindAllString(text, -1) {
			for _, base := range []string{path.Dir(name), root} {
				if target := path.Join(base, literal); !strings.HasPrefix(target, root+"/") {
					c.addPrefix(target)
				}
			}
		}
	}
}

// digest returns a hash of the names and contents of the files.
func (c *closure) digest() []byte {
	hash := sha256.New()
	for _, name := range slices.Sorted(maps.Keys(c.files)) {
		fmt.Fprintf(hash, "%s %d\n%s", name, len(c.text[name]), c.text[name])
	}
	return hash.Sum(nil)
}

// matchesPackage reports whether a relative pattern of the go command selects a directory.
func matchesPackage(pattern, dir string) bool {
	base, recursive := strings.CutSuffix(pattern, "/...")
	return "./"+dir == base || recursive && strings.HasPrefix("./"+dir, base+"/")
}
