package quickjs

import (
	"bytes"
	"cmp"
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/odb/textfile"
)

// maxMetadata limits how much of a package.json or license file is read.
const maxMetadata = 1 << 20

// manifest is a package.json file. Fields whose type varies between packages are untyped.
type manifest struct {
	Name, Version, Type  string
	License, SideEffects any

	dir string
	id  string // NAME@VERSION, once it is part of the bundle
}

// manifestIn returns the package.json in dir, or nil.
func (s *scan) manifestIn(dir string) *manifest {
	m, known := s.manifests[dir]
	if !known {
		if text, err := readRegular(filepath.Join(dir, "package.json"), maxMetadata); err == nil {
			m = &manifest{dir: dir}
			_ = json.Unmarshal([]byte(textfile.TrimMark(text)), m) // esbuild reports syntax errors
		}
		s.manifests[dir] = m
	}
	return m
}

// packageOf returns the npm package that contains a file: the one installed in node_modules,
// or a linked one. It returns nil for any other file, so that a dependency cannot pull
// unrelated files into the bundle.
func (s *scan) packageOf(file string) *manifest {
	var linked *manifest
	for dir := filepath.Dir(file); ; dir = filepath.Dir(dir) {
		if rel, err := filepath.Rel(dir, s.dir); dir == filepath.Dir(dir) || err == nil && filepath.IsLocal(rel) {
			return linked
		}
		m := s.manifestIn(dir)
		if _, name, ok := strings.CutLast(filepath.ToSlash(dir), "/node_modules/"); ok && name == packageName(name) {
			m = cmp.Or(m, &manifest{dir: dir})
			m.Name = cmp.Or(m.Name, name)
			s.manifests[dir] = m
			return m
		}
		if linked == nil && m != nil && m.Name != "" {
			linked = m
		}
	}
}

// onDisk returns the absolute path of a file that esbuild names relative to the package.
func (s *scan) onDisk(name string) string {
	if filepath.IsAbs(name) {
		return filepath.Clean(name)
	}
	return filepath.Join(s.dir, filepath.FromSlash(name))
}

// packer converts an import graph to [dependencies]. It follows the imports in source order,
// so the result does not depend on where the packages are installed.
type packer struct {
	*scan
	graph   metafile
	out     dependencies
	visited map[string]bool
	copies  map[string]int // by NAME@VERSION
}

func (s *scan) pack(graph metafile) ([]byte, error) {
	p := packer{
		scan: s, graph: graph, visited: map[string]bool{}, copies: map[string]int{},
		out: dependencies{Format: dependencyFormat, Packages: []npmPackage{}, Imports: map[string]string{}, Files: map[string]*npmSource{}},
	}
	p.visitOwn(namespaceOwn + ":" + entryModule)
	slices.SortStableFunc(p.out.Packages, func(a, b npmPackage) int { return cmp.Compare(a.Name, b.Name) })
	var b bytes.Buffer
	enc := json.NewEncoder(&b)
	enc.SetEscapeHTML(false)
	enc.SetIndent("", "\t")
	err := enc.Encode(p.out)
	return b.Bytes(), err
}

// visitOwn adds the dependencies of one of the package's own files.
func (p *packer) visitOwn(input string) {
	if p.visited[input] {
		return
	}
	p.visited[input] = true
	for _, imp := range p.graph.Inputs[input].Imports {
		switch {
		case imp.External:
		case strings.HasPrefix(imp.Path, namespaceFiles+":"):
			p.visitOwn(imp.Path)
		default:
			if id, specifier := p.visit(imp.Path), cmp.Or(imp.Original, imp.Path); isBare(specifier) {
				p.out.Imports[specifier] = id
			}
		}
	}
}

// visit adds a file on disk with everything that it imports, and returns its ID.
func (p *packer) visit(input string) string {
	file := p.onDisk(input)
	if name, own := p.ownFile(file); own {
		p.visitOwn(input)
		return "./" + name
	}
	text, ok := p.texts[file]
	if !ok { // disabled by a "browser" field
		return ""
	}
	pkg := p.packageOf(file)
	id := p.add(pkg) + filepath.ToSlash(strings.TrimPrefix(file, pkg.dir))
	if p.out.Files[id] != nil {
		return id
	}
	nearest := pkg
	for dir := filepath.Dir(file); dir != pkg.dir && nearest == pkg; dir = filepath.Dir(dir) {
		nearest = cmp.Or(p.manifestIn(dir), pkg)
	}
	source := &npmSource{
		Module: nearest.Type == "module" && filepath.Ext(file) == ".js",
		Pure:   nearest.SideEffects == false || nearest.SideEffects == nil && pkg.SideEffects == false, //nolint:revive // the field is untyped
		Text:   text, Imports: map[string]string{},
	}
	p.out.Files[id] = source
	for _, imp := range p.graph.Inputs[input].Imports {
		if !imp.External {
			source.Imports[cmp.Or(imp.Original, imp.Path)] = p.visit(imp.Path)
		}
	}
	return id
}

// add lists a package and returns its ID. Further installations of the same version are
// numbered, because their own dependencies may differ.
func (p *packer) add(m *manifest) string {
	if m.id != "" {
		return m.id
	}
	m.id = m.Name + "@" + m.Version
	if p.copies[m.id]++; p.copies[m.id] > 1 {
		m.id += "~" + strconv.Itoa(p.copies[m.id])
		return m.id
	}
	license, _ := m.License.(string)
	p.out.Packages = append(p.out.Packages, npmPackage{Name: m.Name, Version: m.Version, License: license, Notices: noticesIn(m.dir)})
	return m.id
}

// noticesIn returns the text of the license files in a package's folder.
func noticesIn(dir string) string {
	entries, _ := os.ReadDir(dir) //nolint:errcheck // the files are optional
	var texts []string
	for _, e := range entries {
		name := strings.ToLower(e.Name())
		if !e.Type().IsRegular() || !slices.ContainsFunc([]string{"license", "licence", "copying", "notice"}, func(p string) bool { return strings.HasPrefix(name, p) }) {
			continue
		}
		if text, err := readRegular(filepath.Join(dir, e.Name()), maxMetadata); err == nil {
			texts = append(texts, text)
		}
	}
	return strings.Join(texts, "\n")
}

// largest returns the names of the npm packages that were read, largest first.
func (s *scan) largest() []string {
	sizes := map[string]int{}
	for file, text := range s.texts {
		sizes[s.packageOf(file).Name] += len(text)
	}
	return slices.SortedFunc(maps.Keys(sizes), func(a, b string) int { return cmp.Or(sizes[b]-sizes[a], cmp.Compare(a, b)) })
}
