package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
)

// selection is some of the tests of a package.
type selection struct {
	dir   string
	tests []string
}

// references maps each top-level name in a package's test files to the names that it uses.
// Methods count by name alone, which can select a test too many but none too few.
type references map[string][]string

// findTests returns the tests that use one of these names, directly or through declarations in
// their package's test files. A name is that of an imported package, or "PACKAGE.NAME". Deriving
// this from the source means that no list of tests can go stale.
func findTests(root fs.FS, names ...string) ([]selection, error) {
	packages := map[string]references{}
	err := fs.WalkDir(root, ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && ignored(name):
			return fs.SkipDir
		case !strings.HasSuffix(name, "_test.go"):
			return nil
		}
		dir := path.Dir(name)
		if packages[dir] == nil {
			packages[dir] = references{}
		}
		return packages[dir].read(root, name)
	})
	if err != nil {
		return nil, fmt.Errorf("find tests: %w", err)
	}
	var found []selection
	for _, dir := range slices.Sorted(maps.Keys(packages)) {
		if tests := packages[dir].testsUsing(names); len(tests) > 0 {
			found = append(found, selection{dir, tests})
		}
	}
	return found, nil
}

func ignored(dir string) bool {
	base := path.Base(dir)
	return dir == "build/dev" || base == "testdata" || base == "node_modules" || dir != "." && base[0] == '.'
}

func (r references) read(root fs.FS, name string) error {
	source, err := fs.ReadFile(root, name)
	if err != nil {
		return err
	}
	file, err := parser.ParseFile(token.NewFileSet(), name, source, parser.SkipObjectResolution)
	if err != nil {
		return err
	}
	kit := "testkit"
	for _, spec := range file.Imports {
		if spec.Name != nil && strings.HasSuffix(spec.Path.Value, `/build/testkit"`) {
			kit = spec.Name.Name
		}
	}
	ast.Inspect(file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncDecl:
			r.add(n.Name.Name, n, kit)
			return false
		case *ast.ValueSpec:
			for _, id := range n.Names {
				r.add(id.Name, n, kit)
			}
			return false
		}
		return true
	})
	return nil
}

// add records what a declaration uses; kit is its file's name for package testkit.
func (r references) add(name string, declaration ast.Node, kit string) {
	ast.Inspect(declaration, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.SelectorExpr:
			if x, ok := n.X.(*ast.Ident); ok && x.Name == kit {
				r[name] = append(r[name], "testkit."+n.Sel.Name)
			} else if ok {
				r[name] = append(r[name], x.Name+"."+n.Sel.Name)
			}
		case *ast.Ident:
			r[name] = append(r[name], n.Name)
		}
		return true
	})
}

func (r references) testsUsing(names []string) []string {
	uses := map[string]bool{}
	for _, name := range names {
		uses[name] = true
	}
	var tests []string
	for grew := true; grew; {
		grew = false
		for name, used := range r {
			if uses[name] || !slices.ContainsFunc(used, func(u string) bool { return uses[u] }) {
				continue
			}
			uses[name], grew = true, true
			if strings.HasPrefix(name, "Test") && name != "TestMain" {
				tests = append(tests, name)
			}
		}
	}
	slices.Sort(tests)
	return tests
}
