package reference

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// sources is the parsed code of the product, for all platforms and without its tests.
type sources struct {
	fset   *token.FileSet
	files  []*ast.File
	consts map[string]constant // by "package.Name"
}

// constant is the value of a package-level constant and the name of its package.
type constant struct {
	pkg   string
	value ast.Expr
}

func parseSources(t *testing.T) *sources {
	t.Helper()
	s := newSources()
	for _, dir := range []string{"app", "cluster", "frontend/api", "lb", "node", "odb", "scheduler"} {
		err := filepath.WalkDir(filepath.Join(root, dir), func(path string, d fs.DirEntry, err error) error {
			if err != nil {
				return err
			}
			name := d.Name()
			if d.IsDir() && (strings.HasSuffix(name, "test") || slices.Contains([]string{"tests", "testdata", "node_modules"}, name)) {
				return fs.SkipDir
			}
			if strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go") {
				s.add(t, path, readFile(t, path))
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return s
}

func newSources() *sources {
	return &sources{fset: token.NewFileSet(), consts: map[string]constant{}}
}

func (s *sources) add(t *testing.T, path, text string) {
	t.Helper()
	f, err := parser.ParseFile(s.fset, strings.TrimPrefix(filepath.ToSlash(path), root+"/"), text, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	s.files = append(s.files, f)
	for _, decl := range f.Decls {
		if d, ok := decl.(*ast.GenDecl); ok && d.Tok == token.CONST {
			for _, spec := range d.Specs {
				v := spec.(*ast.ValueSpec)
				for i, value := range v.Values {
					s.consts[f.Name.Name+"."+v.Names[i].Name] = constant{f.Name.Name, value}
				}
			}
		}
	}
}

// text evaluates a string expression in package pkg. Identifiers in local take precedence over constants.
func (s *sources) text(pkg string, e ast.Expr, local map[string]string) (string, bool) {
	switch e := e.(type) {
	case *ast.BasicLit:
		text, err := strconv.Unquote(e.Value)
		return text, err == nil && e.Kind == token.STRING
	case *ast.BinaryExpr:
		x, okX := s.text(pkg, e.X, local)
		y, okY := s.text(pkg, e.Y, local)
		return x + y, okX && okY && e.Op == token.ADD
	case *ast.CallExpr:
		if nameOf(e.Fun) == "string" {
			return s.text(pkg, e.Args[0], local)
		}
	case *ast.Ident:
		if text, ok := local[e.Name]; ok {
			return text, true
		}
		if c, ok := s.consts[pkg+"."+e.Name]; ok {
			return s.text(c.pkg, c.value, nil)
		}
	case *ast.SelectorExpr:
		if c, ok := s.consts[nameOf(e)]; ok {
			return s.text(c.pkg, c.value, nil)
		}
	}
	return "", false
}

// nameOf returns an identifier or a selector as written, and "" for any other expression.
func nameOf(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return nameOf(e.X) + "." + e.Sel.Name
	}
	return ""
}

// fieldOf returns the value of a keyed field in a composite literal, or nil.
func fieldOf(e ast.Expr, name string) ast.Expr {
	if lit, ok := e.(*ast.CompositeLit); ok {
		for _, element := range lit.Elts {
			if kv, ok := element.(*ast.KeyValueExpr); ok && nameOf(kv.Key) == name {
				return kv.Value
			}
		}
	}
	return nil
}
