package main

import (
	"errors"
	"fmt"
	"go/ast"
	"go/types"
	"regexp"
	"slices"
	"strings"
)

// operation is a declaration of the form var X = wire.Op[In, Out]{...}.
type operation struct {
	id, method, path, summary string

	effect     string // the name of a constant in package app; empty if none is declared
	dryRun     bool
	readOnlyAt string

	parameters []parameter
	result     string // the TypeScript type; empty for a raw response
}

var validID = regexp.MustCompile(`^[a-z][A-Za-z0-9]*$`)

var methods = map[string]string{
	"net/http.MethodGet":    "GET",
	"net/http.MethodPost":   "POST",
	"net/http.MethodPut":    "PUT",
	"net/http.MethodDelete": "DELETE",
}

// operations reads the operations of the wire packages, sorted by ID.
func (g *generator) operations() []operation {
	var all []operation
	declaredAt := map[string]string{}
	for _, s := range g.sources {
		if !strings.HasPrefix(s.name, wireDir+"/") {
			continue
		}
		for _, d := range declarations(s) {
			at := s.positions.Position(d.value.Pos()).String()
			op, err := g.operation(s, d)
			if err == nil && declaredAt[op.id] != "" {
				err = fmt.Errorf("the ID %s is already used at %s", op.id, declaredAt[op.id])
			}
			if err != nil {
				g.faults = append(g.faults, fmt.Errorf("%s: %w", at, err))
				continue
			}
			declaredAt[op.id] = at
			all = append(all, op)
		}
	}
	slices.SortFunc(all, func(a, b operation) int { return strings.Compare(a.id, b.id) })
	return all
}

// declaration is a literal of the type wire.Op[in, out].
type declaration struct {
	variable string // empty unless the literal initializes a package-level variable
	value    *ast.CompositeLit
	in, out  ast.Expr
}

func declarations(s *source) []declaration {
	var found []declaration
	for _, file := range s.files {
		variables := variablesOf(file)
		for node := range ast.Preorder(file) {
			value, ok := node.(*ast.CompositeLit)
			if !ok {
				continue
			}
			generic, args := instantiation(value.Type)
			if len(args) == 2 && types.ExprString(generic) == wireDir+".Op" {
				found = append(found, declaration{variable: variables[value], value: value, in: args[0], out: args[1]})
			}
		}
	}
	return found
}

// variablesOf returns the names of a file's package-level variables by their initializers.
func variablesOf(file *ast.File) map[ast.Expr]string {
	names := map[ast.Expr]string{}
	for _, d := range file.Decls {
		group, ok := d.(*ast.GenDecl)
		if !ok {
			continue
		}
		for _, spec := range group.Specs {
			if spec, ok := spec.(*ast.ValueSpec); ok {
				for i, value := range spec.Values {
					names[value] = spec.Names[i].Name
				}
			}
		}
	}
	return names
}

func (g *generator) operation(s *source, d declaration) (operation, error) {
	var op operation
	if d.variable == "" {
		return op, errors.New("declare an operation at package level, as var X = wire.Op[In, Out]{...}")
	}
	for _, element := range d.value.Elts {
		pair, ok := element.(*ast.KeyValueExpr)
		if !ok {
			return op, errors.New("the fields of an operation require keys")
		}
		if err := op.set(types.ExprString(pair.Key), pair.Value); err != nil {
			return op, err
		}
	}
	if op.id == "" || op.method == "" || op.path == "" {
		return op, errors.New("an operation requires ID, Method and Path")
	}
	scope := ref{src: s, name: d.variable}
	op.result = g.resultType(scope, d.out)
	var err error
	op.parameters, err = g.parameters(scope, d.in)
	if err != nil {
		return op, err
	}
	return op, errors.Join(op.checkParameters(), op.checkEffect())
}

// set stores a field of wire.Spec, if the generated files depend on it.
func (op *operation) set(key string, value ast.Expr) error {
	name := types.ExprString(value)
	ok := true
	var expected string
	switch key {
	case "ID":
		op.id, _ = literal(value)
		ok, expected = validID.MatchString(op.id), "a string literal in lowerCamelCase"
	case "Method":
		op.method, ok = methods[name]
		expected = "http.MethodGet, MethodPost, MethodPut or MethodDelete"
	case "Path":
		op.path, ok = literal(value)
		expected = "a string literal"
	case "Summary":
		op.summary, _ = literal(value) // any other expression only omits the comment
	case "Effect":
		op.effect, ok = effects[name]
		expected = "wire.ReadOnly, wire.Mutating or wire.Destructive"
	case "DryRun":
		op.dryRun = name == "true"
		ok, expected = op.dryRun || name == "false", "true or false"
	case "ReadOnlyAt":
		op.readOnlyAt, ok = literal(value)
		expected = "a string literal"
	}
	if !ok {
		return fmt.Errorf("%s is %s; expected %s", key, name, expected)
	}
	return nil
}

func (g *generator) resultType(scope ref, out ast.Expr) string {
	switch types.ExprString(out) {
	case wireDir + ".None":
		return "void"
	case wireDir + ".Raw":
		return ""
	}
	return g.typeOf(scope, out)
}
