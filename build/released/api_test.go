package released_test

import (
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
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
)

const module = "signalbox.internal/"

// publicPackages are the packages that services in Go import. The three names that only their main.go
// uses are checked by building the released program.
var publicPackages = []string{module + "node/sdk", module + "node/sdk/sdktest", module + "node/library/hl7"}

var releaseSource = flag.String("source", "", "write the last release's api.txt from its sources in this folder")

// aliased has the current names of types whose released name is an alias.
var aliased = strings.NewReplacer("node/api/base.Cause", "odb/message.Cause")

// TestGoAPI expects every declaration of the last release, unless the changelog removes it.
func TestGoAPI(t *testing.T) {
	t.Parallel()
	if *releaseSource != "" {
		text := strings.Join(declarations(compile(t, *releaseSource)), "\n") + "\n"
		must(t, os.WriteFile(filepath.Join(lastRelease, "api.txt"), []byte(text), 0o644))
	}
	current := declarations(compile(t, "../.."))
	for _, line := range lines(t, lastRelease, "api.txt") {
		line = aliased.Replace(line)
		name, _, _ := strings.Cut(line, " ")
		if !slices.Contains(current, line) && !isRemoved(name) {
			t.Errorf("removed or changed: %s", line)
		}
	}
}

// compile returns the [publicPackages] of the module at root.
func compile(t *testing.T, root string) (packages []*types.Package) {
	t.Helper()
	list := testkit.Go(t, append([]string{"list", "-export", "-f", "{{.Export}}"}, publicPackages...)...)
	list.Dir, list.Stderr = root, t.Output()
	out, err := list.Output()
	must(t, err)
	exports := strings.Split(string(out), "\n")
	from := importer.ForCompiler(token.NewFileSet(), "gc", func(path string) (io.ReadCloser, error) {
		return os.Open(exports[slices.Index(publicPackages, path)])
	})
	for _, path := range publicPackages {
		pkg, err := from.Import(path)
		must(t, err)
		packages = append(packages, pkg)
	}
	return packages
}

// opaque are the types that main.go only passes from the SDK to the node.
var opaque = []string{"node/service.Module", "node/service.Service"}

// declarations returns one line for each exported name of the packages, and for each field and method
// of the types that they expose. A compatible change only adds lines.
func declarations(packages []*types.Package) []string {
	l := listing{lines: map[string]bool{}, seen: map[*types.Named]bool{}}
	for _, pkg := range packages {
		for _, name := range pkg.Scope().Names() {
			if object := pkg.Scope().Lookup(name); object.Exported() {
				l.add(qualified(object), l.describe(object.Type())+valueOf(object))
			}
		}
	}
	return slices.Sorted(maps.Keys(l.lines))
}

func valueOf(object types.Object) string {
	if c, ok := object.(*types.Const); ok {
		return " = " + c.Val().ExactString()
	}
	return ""
}

func qualified(object types.Object) string {
	return strings.TrimPrefix(object.Pkg().Path(), module) + "." + object.Name()
}

type listing struct {
	lines map[string]bool
	seen  map[*types.Named]bool
}

func (l listing) add(name, description string) { l.lines[name+" "+description] = true }

// describe renders a type without the names of parameters, and lists the members of our types in it.
func (l listing) describe(t types.Type) string {
	switch t := types.Unalias(t).(type) {
	case *types.Named:
		l.addMembers(t.Origin())
		for argument := range t.TypeArgs().Types() {
			l.describe(argument)
		}
	case *types.Signature:
		return fmt.Sprintf("func(%s) (%s) variadic=%t", l.describeAll(t.Params()), l.describeAll(t.Results()), t.Variadic())
	case interface{ Elem() types.Type }:
		l.describe(t.Elem())
	}
	return types.TypeString(types.Unalias(t), (*types.Package).Name)
}

func (l listing) describeAll(tuple *types.Tuple) string {
	var all []string
	for v := range tuple.Variables() {
		all = append(all, l.describe(v.Type()))
	}
	return strings.Join(all, ", ")
}

func (l listing) addMembers(t *types.Named) {
	pkg := t.Obj().Pkg()
	if l.seen[t] || pkg == nil || !strings.HasPrefix(pkg.Path(), module) || slices.Contains(opaque, qualified(t.Obj())) {
		return
	}
	l.seen[t] = true
	name := qualified(t.Obj())
	methods := types.NewMethodSet(types.NewPointer(t))
	switch underlying := t.Underlying().(type) {
	case *types.Struct:
		for field := range underlying.Fields() {
			if field.Exported() {
				l.add(name+"."+field.Name(), l.describe(field.Type()))
			}
		}
	case *types.Interface:
		methods = types.NewMethodSet(t)
		l.add(name, fmt.Sprintf("has %d methods", methods.Len())) // a further one breaks its implementations
	default:
		l.add(name, "is "+l.describe(underlying))
	}
	for method := range methods.Methods() {
		if method.Obj().Exported() {
			l.add(name+"."+method.Obj().Name(), l.describe(method.Type()))
		}
	}
}

// TestGoAPIComparison checks which edits of an example package count as incompatible.
func TestGoAPIComparison(t *testing.T) {
	t.Parallel()
	const source = `package a
const Max = 1
type Store interface{ Get(key string) *item }
type item struct{ Name string; size int }
func (*item) Close() error { return nil }
func Open(path string) Store { return nil }`
	list := func(text string) []string {
		positions := token.NewFileSet()
		file, err := parser.ParseFile(positions, "a.go", text, 0)
		must(t, err)
		pkg, err := new(types.Config).Check(module+"a", positions, []*ast.File{file}, nil)
		must(t, err)
		return declarations([]*types.Package{pkg})
	}
	for name, tc := range map[string]struct {
		from, to string
		breaks   bool
	}{
		"renamed parameter":       {"path string", "name string", false},
		"new field":               {"size int", "Size int", false},
		"new value":               {"Max = 1", "Max = 2", true},
		"new parameter":           {"path string", "path string, mode int", true},
		"new interface method":    {"*item }", "*item; Len() int }", true},
		"changed exposed field":   {"Name string", "Name []byte", true},
		"removed exposed method":  {"Close", "close", true},
		"removed public function": {"Open", "open", true},
	} {
		current := list(strings.Replace(source, tc.from, tc.to, 1))
		missing := slices.DeleteFunc(list(source), func(line string) bool { return slices.Contains(current, line) })
		if (len(missing) > 0) != tc.breaks {
			t.Errorf("%s: the missing lines are %q, want a break: %t", name, missing, tc.breaks)
		}
	}
}
