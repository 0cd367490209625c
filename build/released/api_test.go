package released_test

import (
	"bytes"
	"flag"
	"fmt"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/exp/apidiff"

	"signalbox.internal/build/testkit"
)

// publicPackages is the public Go API. It has no wildcards, so that a new package does not
// become public by accident.
var publicPackages = []string{
	"cluster", "cluster/clock", "cluster/discovery", "lb", "lb/front", "lb/socket", "lb/trunk", "lb/upstream", "odb", "odb/keypair",
	"odb/lease", "odb/odbtest", "odb/oraconn", "odb/replica", "odb/sqldb", "odb/sqldb/volume", "odb/sqldb/writebehind", "odb/textfile",
	"odb/timetable", "odb/timezone", "odb/transfer", "scheduler", "scheduler/crew", "scheduler/outlook",
	"node/sdk", "node/sdk/python", "node/sdk/sdktest", "node/sdk/typescript", "node/service", "node/library", "node/library/charset",
	"node/library/dates", "node/library/decimal", "node/library/fault", "node/library/formula", "node/library/hl7",
	"node/library/number", "node/library/ordered", "node/library/render", "node/library/shape", "node/library/xmlmap", "node/trace",
	"node", "node/cli", "node/cli/access", "node/cli/command", "node/cli/definitions", "node/cli/jobs", "node/cli/messages",
	"node/cli/nodes", "node/cli/safekeeping", "node/cli/screen", "node/cli/services", "node/cli/skeleton", "node/cli/start",
	"node/cli/state", "node/config", "node/ports", "node/resources", "node/systemd", "node/upgrade",
	"node/admin/client", "node/api", "node/nodetest",
}

const baselineFile = "api.txt"

var (
	newRelease    = flag.String("release", "", "write the Go API baseline of this release, from the sources in -source")
	releaseSource = flag.String("source", "../..", "root folder of the sources for -release")
)

// TestGoAPI fails on every incompatible change to the public Go packages of a release.
func TestGoAPI(t *testing.T) {
	t.Parallel()
	if *newRelease != "" {
		writeBaseline(t, *newRelease, *releaseSource)
	}
	current := load(t, "../..", publicPackages...)
	for _, release := range releases(t) {
		if release == firstRelease {
			continue
		}
		baseline := string(readFile(t, release, baselineFile))
		var packages []*types.Package
		for _, path := range packagesOf(t, baseline) {
			if current.exports[path] != "" { // the comparison reports a removed package
				packages = append(packages, mustImport(t, current, path))
			}
		}
		for _, change := range incompatibleChanges(t, current, baseline, flatten(packages)) {
			if !isDeliberate(change) {
				t.Errorf("incompatible with %s: %s", release, change)
			}
		}
	}
}

func writeBaseline(t *testing.T, release, source string) {
	t.Helper()
	released := load(t, source, publicPackages...)
	var packages []*types.Package
	for _, path := range released.matched {
		if pkg := mustImport(t, released, path); pkg.Name() != "main" && !strings.Contains(path+"/", "/internal/") {
			packages = append(packages, pkg)
		}
	}
	if err := os.WriteFile(filepath.Join(release, baselineFile), []byte(flatten(packages)), 0o644); err != nil {
		t.Fatal(err)
	}
}

var packageMarker = regexp.MustCompile(`(?m)^const \w+ = "\w+" // package (\S+)$`)

// packagesOf returns the import paths of the packages in a baseline.
func packagesOf(t *testing.T, baseline string) []string {
	t.Helper()
	var paths []string
	for _, m := range packageMarker.FindAllStringSubmatch(baseline, -1) {
		paths = append(paths, m[1])
	}
	if len(paths) == 0 {
		t.Fatal("the baseline contains no package")
	}
	return paths
}

// compiled imports packages from the export data of the installed Go toolchain.
type compiled struct {
	types.Importer
	matched []string          // packages that match the patterns, sorted
	exports map[string]string // export data files of those and their dependencies, by import path
}

// load compiles the packages that match the patterns, for Linux, in the module at root.
func load(t *testing.T, root string, patterns ...string) *compiled {
	t.Helper()
	c := &compiled{exports: map[string]string{}}
	list := func(patterns ...string) {
		const format = "{{.ImportPath}}\t{{.Export}}\t{{.DepOnly}}\t{{.Dir}}\t{{if .GoFiles}}{{.Incomplete}}{{end}}"
		cmd := testkit.Go(t, append([]string{"list", "-e", "-export", "-deps", "-f", format}, patterns...)...)
		var stderr bytes.Buffer
		cmd.Dir, cmd.Env, cmd.Stderr = root, append(cmd.Env, "GOOS=linux"), &stderr
		out, err := cmd.Output()
		if err != nil {
			t.Fatalf("go list: %v\n%s", err, &stderr)
		}
		for line := range strings.Lines(string(out)) {
			field := strings.Split(strings.TrimSuffix(line, "\n"), "\t")
			path, export, depOnly, dir, incomplete := field[0], field[1], field[2], field[3], field[4]
			if incomplete == "true" {
				t.Fatalf("%s does not compile\n%s", path, &stderr)
			}
			c.exports[path] = export
			if depOnly == "false" && export != "" {
				c.matched = append(c.matched, path)
				_, _ = os.ReadDir(dir) // a change in dir now invalidates the cached test result
			}
		}
	}
	var relative []string
	for _, pattern := range patterns {
		relative = append(relative, "./"+pattern)
	}
	list(relative...)
	slices.Sort(c.matched)
	c.Importer = importer.ForCompiler(token.NewFileSet(), "gc", func(path string) (io.ReadCloser, error) {
		if c.exports[path] == "" { // only a baseline imports it
			list(path)
		}
		return os.Open(c.exports[path])
	})
	return c
}

func mustImport(t *testing.T, from types.Importer, path string) *types.Package {
	t.Helper()
	pkg, err := from.Import(path)
	if err != nil {
		t.Fatal(err)
	}
	return pkg
}

func typeCheck(from types.Importer, path, source string) (*types.Package, error) {
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, path+".go", source, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	config := types.Config{Importer: from, IgnoreFuncBodies: true}
	return config.Check(path, files, []*ast.File{file}, nil)
}

// incompatibleChanges compares two results of [flatten].
func incompatibleChanges(t *testing.T, from types.Importer, baseline, current string) []string {
	t.Helper()
	before, err := typeCheck(from, "api", baseline)
	if err != nil {
		t.Fatalf("type-check the baseline: %v", err)
	}
	after, err := typeCheck(from, "api", current)
	if err != nil {
		t.Fatalf("type-check the current API: %v", err)
	}
	var names []string // pairs of a flattened prefix and its package, the longest match first
	for _, path := range slices.Backward(packagesOf(t, baseline)) {
		pkg := strings.TrimPrefix(path, module+"/")
		names = append(names, exportedPrefix(path)+":", "package "+pkg+":", exportedPrefix(path), pkg+".")
	}
	readable := strings.NewReplacer(names...)
	var changes []string
	for _, change := range apidiff.Changes(before, after).Changes {
		if !change.Compatible {
			changes = append(changes, readable.Replace(change.Message))
		}
	}
	return changes
}

// sources imports one-file packages of this module from memory, by relative path.
type sources struct {
	files   map[string]string
	checked map[string]*types.Package
}

func (s sources) Import(path string) (pkg *types.Package, err error) {
	if s.checked[path] == nil {
		source, ok := s.files[strings.TrimPrefix(path, module+"/")]
		if !ok {
			return nil, fmt.Errorf("no package %s", path)
		}
		s.checked[path], err = typeCheck(s, path, strings.ReplaceAll(source, `"./`, `"`+module+"/"))
	}
	return s.checked[path], err
}

// TestGoAPIComparison checks which changes to an example module count as incompatible.
func TestGoAPIComparison(t *testing.T) {
	t.Parallel()
	const declarations = `
		type Job struct { Name string; Runs List[Run]; id int }
		func (*Job) Start(args ...string) error
		type Run struct{ ID string }
		type List[T any] struct{ Items []T }
		func (List[T]) First() T
		type Store interface{ Get(string) Run }
		type Sealed interface{ seal() }`
	released := map[string]string{
		"client": `package client;` + declarations,
		"folder": `package folder; type Folder struct{ Path string }; func (Folder) Lock(); func Unexposed()`,
		"empty":  `package empty`,
		"node": `package node; import ("./client"; "./folder")
			const Limit = 0.5
			type Node struct{ *client.Job; Dir folder.Folder }
			func Open(client.Store) client.List[client.Job]
			func Keys[M ~map[K]int, K comparable](M) []K { return nil }`,
	}
	api := func(t *testing.T, files map[string]string) string {
		from := sources{files, map[string]*types.Package{}}
		var packages []*types.Package
		for _, name := range []string{"client", "empty", "node"} {
			if files[name] != "" {
				packages = append(packages, mustImport(t, from, module+"/"+name))
			}
		}
		return flatten(packages)
	}
	replace := func(pkg, old, with string) map[string]string {
		return map[string]string{pkg: strings.ReplaceAll(released[pkg], old, with)}
	}
	aliases := func(declarations string) map[string]string {
		return map[string]string{"api": "package api;" + declarations, "client": `package client; import "./api"
			type (Job = api.Job; Run = api.Run; List[T any] = api.List[T]; Store = api.Store; Sealed = api.Sealed)`}
	}
	for name, c := range map[string]struct {
		changed map[string]string
		want    string // empty: compatible
	}{
		"no change":         {},
		"new field":         {changed: replace("client", "id int", "id, next int; Note string")},
		"new function":      {changed: replace("node", "const", "func Close(); const")},
		"unexposed removal": {changed: replace("folder", "func Unexposed()", "")},
		"types to aliases":  {changed: aliases(declarations)},
		"non-public package moved": {changed: map[string]string{
			"folder": "", "internal/datadir": strings.Replace(released["folder"], "folder", "datadir", 1),
			"node": strings.Replace(released["node"], `"./folder"`, `folder "./internal/datadir"`, 1),
		}},

		"removed package":          {map[string]string{"empty": ""}, "package empty: removed"},
		"removed function":         {replace("node", "func Open", "func open"), "node.Open: removed"},
		"removed field":            {replace("client", "Name string;", ""), "client.Job.Name: removed"},
		"removed embedded field":   {replace("node", "*client.Job;", ""), "node.Node.Name: removed"},
		"changed method":           {replace("client", "...string", "[]string"), "(*client.Job).Start: changed"},
		"changed generic method":   {replace("client", "First() T", "First() *T"), "First: changed"},
		"changed generic function": {replace("node", "(M) []K", "(M) K"), "node.Keys: changed"},
		"changed constant":         {replace("node", "0.5", "0.25"), "node.Limit: value changed"},
		"no longer comparable":     {replace("client", "ID string", "ID string; tags []string"), "client.Run: old is comparable"},
		"new interface method":     {replace("client", "Get(string) Run", "Get(string) Run; Put(Run)"), "client.Store.Put: added"},
		"new unexported method":    {replace("client", "Get(string) Run", "Get(string) Run; put()"), "client.Store.Unexported_: added"},
		"new method, sealed":       {replace("client", "seal()", "seal(); Open()"), "client.Sealed.Open: added"},
		"change behind an alias":   {aliases(strings.Replace(declarations, "ID string", "ID int", 1)), "client.Run.ID: changed from string to int"},
		"exposed non-public type":  {replace("folder", "func (Folder) Lock();", ""), "Folder.Lock: removed"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			files := maps.Clone(released)
			maps.Copy(files, c.changed)
			got := strings.Join(incompatibleChanges(t, nil, api(t, released), api(t, files)), "\n")
			if !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
				t.Errorf("the incompatible changes are %q, want %q", got, c.want)
			}
		})
	}
}
