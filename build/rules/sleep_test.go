package rules_test

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"
)

// uncommentedWaits are the files that predate the rule of waitsHaveReasons.
var uncommentedWaits = []string{"node/tests/backup_test.go", "odb/sqldb/copy_test.go", "odb/sqldb/server_test.go"}

// waitsHaveReasons rejects a sleep that is written as <-time.After, unless a comment on its line
// says why the duration itself matters. Files that use a simulated clock are exempt.
func waitsHaveReasons(f file) []string {
	if !f.isGo() || !f.isTest() || usesBubble(f) || slices.Contains(uncommentedWaits, f.path) {
		return nil
	}
	commented := map[int]bool{}
	for _, group := range f.ast.Comments {
		commented[f.fset.Position(group.Pos()).Line] = true
	}
	selected := map[ast.Stmt]bool{}
	return faultyCode(f, func(n ast.Node) string {
		switch n := n.(type) {
		case *ast.CommClause:
			selected[n.Comm] = true
		case *ast.ExprStmt:
			if !selected[n] && !commented[f.fset.Position(n.Pos()).Line] && strings.HasPrefix(types.ExprString(n.X), "<-time.After(") {
				return "<-time.After is a sleep: wait for a condition, or say in a comment on this line why the duration matters"
			}
		}
		return ""
	})
}

func usesBubble(f file) (found bool) {
	ast.Inspect(f.ast, func(n ast.Node) bool {
		if call, ok := n.(*ast.CallExpr); ok && types.ExprString(call.Fun) == "testkit.Bubble" {
			found = true
		}
		return !found
	})
	return found || f.imports("testing/synctest")
}
