package rules_test

import "go/ast"

// maxWiringLine is the length, in bytes, up to which a literal in package node may be on one line.
const maxWiringLine = 130

// oneFieldPerLine applies to the literals with named fields in package node that exceed one line.
func oneFieldPerLine(f file) []string {
	if f.pkg() != "node" || f.isTest() {
		return nil
	}
	return faultyCode(f, func(n ast.Node) string {
		literal, ok := n.(*ast.CompositeLit)
		if !ok || len(literal.Elts) < 2 {
			return ""
		}
		if _, named := literal.Elts[0].(*ast.KeyValueExpr); !named {
			return ""
		}
		start, end := f.fset.Position(literal.Lbrace), f.fset.Position(literal.Rbrace)
		if start.Line == end.Line && end.Column <= maxWiringLine {
			return ""
		}
		previous := start.Line
		for _, field := range literal.Elts {
			if f.fset.Position(field.Pos()).Line == previous {
				return "this wiring exceeds one line: give each field its own line"
			}
			previous = f.fset.Position(field.End()).Line
		}
		return ""
	})
}
