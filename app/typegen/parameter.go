package main

import (
	"fmt"
	"go/ast"
	"go/types"
	"slices"
	"strings"
)

// parameter is a field of an operation's input, and a property of its function's input.
type parameter struct {
	field    string // the name in Go
	place    string // path, query, header or body
	name     string
	typ      string // in TypeScript
	help     string
	required bool
}

// binaryBody is the TypeScript type of a body that is sent as it is.
const binaryBody = "ArrayBuffer | Blob"

// queryTypes lists the types of parameters that are not strings. wire.Fields rejects unsupported ones.
var queryTypes = map[string]string{
	"bool":             "boolean",
	"*bool":            "boolean",
	"int":              "number",
	"int64":            "number",
	"*int64":           "number",
	wireDir + ".Limit": "number",
	"[]string":         "readonly string[]",
}

// parameters returns the fields of an input type in the package of scope, including embedded ones.
func (g *generator) parameters(scope ref, input ast.Expr) ([]parameter, error) {
	if st, ok := input.(*ast.StructType); ok {
		return g.structParameters(scope, st)
	}
	generic, args := instantiation(input)
	named, ok := g.lookUp(scope, generic)
	if !ok {
		return nil, fmt.Errorf("the input %s is not a struct of a package that typegen reads", types.ExprString(input))
	}
	spec := named.src.types[named.name]
	names := typeParameters(spec)
	if len(names) != len(args) {
		return nil, fmt.Errorf("the input %s has the wrong number of type arguments", types.ExprString(input))
	}
	named.args = map[string]string{}
	for i, name := range names {
		named.args[name] = g.typeOf(scope, args[i])
	}
	return g.parameters(named, spec.Type)
}

func (g *generator) structParameters(scope ref, st *ast.StructType) ([]parameter, error) {
	var own []string
	for _, f := range st.Fields.List {
		for _, name := range f.Names {
			own = append(own, name.Name)
		}
	}
	isShadowed := func(p parameter) bool { return slices.Contains(own, p.field) }
	var all []parameter
	for _, f := range st.Fields.List {
		if len(f.Names) > 0 {
			p, err := g.parameter(scope, f)
			if err != nil {
				return nil, err
			}
			all = append(all, p)
			continue
		}
		embedded, err := g.parameters(scope, f.Type)
		if err != nil {
			return nil, err
		}
		all = append(all, slices.DeleteFunc(embedded, isShadowed)...)
	}
	return all, nil
}

func (g *generator) parameter(scope ref, f *ast.Field) (parameter, error) {
	tag := tagOf(f)
	p := parameter{
		field:    f.Names[0].Name,
		typ:      "string",
		help:     strings.ReplaceAll(tag.Get("help"), "{time}", g.timeHelp()),
		required: tag.Get("required") != "",
	}
	for _, place := range []string{"path", "query", "header", "body"} {
		if name := tag.Get(place); name != "" {
			p.place, p.name = place, name
		}
	}
	switch p.place {
	case "":
		return p, fmt.Errorf("the field %s of %s requires a tag path, query, header or body", p.field, scope)
	case "path":
		p.required = true
	case "query":
		if typ, ok := queryTypes[types.ExprString(f.Type)]; ok {
			p.typ = typ
		}
	case "body":
		switch p.name {
		case "json":
			p.typ, p.required = g.typeOf(scope, f.Type), true
		case "any":
			p.typ = "unknown"
		case "application/octet-stream":
			p.typ, p.required = binaryBody, true
		default:
			return p, fmt.Errorf("the field %s of %s has the unknown body format %q", p.field, scope, p.name)
		}
		p.name = "body"
	}
	return p, nil
}

// timeHelp returns the text that package wire substitutes for {time}.
func (g *generator) timeHelp() string {
	for _, c := range g.sourceIn(wireDir).consts {
		if c.name == "timeHelp" {
			return c.value
		}
	}
	return "a time"
}

// checkParameters reports parameters that cannot be properties of one object.
func (op *operation) checkParameters() error {
	seen := map[string]bool{}
	for _, p := range op.parameters {
		if seen[p.name] {
			return fmt.Errorf("two parameters are named %s", p.name)
		}
		if p.name == "body" && p.place != "body" {
			return fmt.Errorf("a %s parameter cannot be named body", p.place)
		}
		seen[p.name] = true
	}
	return nil
}

// instantiation splits T[A, B] into T and its type arguments. Any other expression has none.
func instantiation(e ast.Expr) (generic ast.Expr, args []ast.Expr) {
	switch e := e.(type) {
	case *ast.IndexExpr:
		return e.X, []ast.Expr{e.Index}
	case *ast.IndexListExpr:
		return e.X, e.Indices
	}
	return e, nil
}

func typeParameters(spec *ast.TypeSpec) []string {
	if spec == nil || spec.TypeParams == nil {
		return nil
	}
	var names []string
	for _, f := range spec.TypeParams.List {
		for _, name := range f.Names {
			names = append(names, name.Name)
		}
	}
	return names
}
