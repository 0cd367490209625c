package main

import (
	"fmt"
	"go/ast"
	"go/types"
	"slices"
	"strings"
)

// basic are Go's own types as JSON shows them.
var basic = map[string]string{
	"string": "string", "bool": "boolean", "any": "unknown", "error": "never",
	"int": "number", "int8": "number", "int16": "number", "int32": "number", "int64": "number",
	"uint": "number", "uint8": "number", "uint16": "number", "uint32": "number", "uint64": "number",
	"float32": "number", "float64": "number",
}

// typeOf returns the TypeScript type of an expression in the package of r.
func (g *generator) typeOf(r ref, e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		if t, ok := r.args[e.Name]; ok {
			return t
		}
		if slices.Contains(typeParameters(r.src.types[r.name]), e.Name) {
			return e.Name
		}
		if named, ok := g.lookUp(r, e); ok {
			return g.use(named)
		}
		if t, ok := basic[e.Name]; ok {
			return t
		}
	case *ast.SelectorExpr:
		if t, ok := foreign[types.ExprString(e)]; ok {
			return t
		}
		if named, ok := g.lookUp(r, e); ok {
			return g.use(named)
		}
	case *ast.StarExpr:
		return g.typeOf(r, e.X)
	case *ast.ArrayType:
		if id, ok := e.Elt.(*ast.Ident); ok && id.Name == "byte" {
			return "string"
		}
		t := g.typeOf(r, e.Elt)
		if strings.Contains(t, " ") {
			t = "(" + t + ")"
		}
		return t + "[]"
	case *ast.MapType:
		return fmt.Sprintf("Record<string, %s>", g.typeOf(r, e.Value))
	case *ast.IndexExpr:
		return g.typeOf(r, e.X) + "<" + g.typeOf(r, e.Index) + ">"
	case *ast.InterfaceType:
		return "unknown"
	}
	g.faults = append(g.faults, fmt.Errorf("%s: typegen knows no TypeScript for %s; declare a named type in a package that it reads, or add the type to foreign", r, types.ExprString(e)))
	return "unknown"
}

// lookUp finds the type that Name or package.Name refers to in the package of r.
func (g *generator) lookUp(r ref, e ast.Expr) (ref, bool) {
	switch e := e.(type) {
	case *ast.Ident:
		spec := r.src.types[e.Name]
		if spec != nil && spec.Assign.IsValid() {
			if aliased, ok := g.lookUp(r, spec.Type); ok {
				return aliased, true
			}
		}
		return ref{src: r.src, name: e.Name}, spec != nil
	case *ast.SelectorExpr:
		if s := g.sourceIn(types.ExprString(e.X)); s != nil {
			return g.lookUp(ref{src: s}, e.Sel)
		}
	}
	return ref{}, false
}

// sourceIn returns the source that includes dir, or nil.
func (g *generator) sourceIn(dir string) *source {
	for _, s := range g.sources {
		if s.dir == dir {
			return s
		}
	}
	return nil
}

// use has a type declared and returns its name.
func (g *generator) use(r ref) string {
	if t, ok := foreign[r.String()]; ok {
		return t
	}
	if r.src.custom[r.name] {
		g.faults = append(g.faults, fmt.Errorf("%s writes its own JSON: say in foreign which", r))
	}
	g.queue = append(g.queue, r)
	return g.names[r.String()]
}
