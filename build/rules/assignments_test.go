package rules_test

import (
	"fmt"
	"go/ast"
	"go/types"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// olderAssignments lists the files that predate this rule, each with its number of violations.
// A number may only decrease.
const olderAssignments = "build/rules/testdata/older-assignments.txt"

// TestAssignmentsInIf rejects an if statement with an assignment that its condition does not test.
// Readers take such an assignment for a part of the condition, and overlook it.
func TestAssignmentsInIf(t *testing.T) {
	allowed := map[string]int{}
	for line := range strings.Lines(read(t, olderAssignments)) {
		name, count, _ := strings.Cut(strings.TrimSpace(line), " ")
		n, err := strconv.Atoi(count)
		if err != nil {
			t.Fatalf("%s: %v", olderAssignments, err)
		}
		allowed[name] = n
	}
	for _, f := range load(t) {
		violations := untestedAssignments(f)
		if len(violations) > allowed[f.path] {
			t.Error(strings.Join(violations, "\n"))
		}
		allowed[f.path] -= len(violations)
	}
	for name, unused := range allowed {
		if unused > 0 {
			t.Errorf("%s allows %d more violations in %s than it has: reduce the number, or correct the path", olderAssignments, unused, name)
		}
	}
}

func untestedAssignments(f file) []string {
	if f.isGenerated() {
		return nil
	}
	return faultyCode(f, func(n ast.Node) string {
		statement, ok := n.(*ast.IfStmt)
		if !ok {
			return ""
		}
		targets := assignedBy(statement.Init)
		if len(targets) == 0 || mentions(statement.Cond, targets) {
			return ""
		}
		return fmt.Sprintf("the condition does not test %s: assign it in a statement of its own", strings.Join(targets, " or "))
	})
}

// assignedBy returns the source text of what a statement assigns to.
func assignedBy(statement ast.Stmt) (targets []string) {
	switch s := statement.(type) {
	case *ast.AssignStmt:
		for _, target := range s.Lhs {
			targets = append(targets, types.ExprString(target))
		}
	case *ast.IncDecStmt:
		targets = append(targets, types.ExprString(s.X))
	}
	return targets
}

func mentions(condition ast.Expr, targets []string) bool {
	for n := range ast.Preorder(condition) {
		if e, ok := n.(ast.Expr); ok && slices.Contains(targets, types.ExprString(e)) {
			return true
		}
	}
	return false
}

func TestAssignmentRuleCatches(t *testing.T) {
	for statement, want := range map[string]int{
		"if err := f(); err != nil {}":       0,
		"if a.n++; a.n > 3 {}":               0,
		"if v, ok := m[k]; ok { use(v) }":    0,
		"if m[k] = v; edited {}":             1,
		"if a.n++; b.n > 3 {}":               1,
		"if v := f(); other { use(v) }":      1,
		"if a {} else if b = f(); other {}":  1,
		"if all = append(all, x); x != 0 {}": 1,
	} {
		f, err := parse("a/a.go", "package a; func _() { "+statement+" }")
		if err != nil {
			t.Fatal(err)
		}
		if got := untestedAssignments(f); len(got) != want {
			t.Errorf("%s: got the violations %q, want %d", statement, got, want)
		}
	}
}
