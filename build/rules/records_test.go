package rules_test

import (
	"go/ast"
	"go/types"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const (
	recordPackage = "node/internal/platform/smallstate"
	recordAdvice  = ": declare the record in " + recordPackage + "/table.go and use that variable"
)

// accessesRecordsByName lists the files that forward names from elsewhere, each with its reason.
var accessesRecordsByName = map[string]string{
	"node/internal/storage/durable/store.go":    "it encrypts the values of all cursors",
	"node/internal/storage/link/calls.go":       "it forwards all calls to the current ODB",
	"node/internal/storage/raftgroup/rescue.go": "it stores the marks that odb/replica names",
}

// namedAccess has the ODB's methods that access a record by name, with their numbers of arguments.
var namedAccess = map[string]int{"Mark": 2, "SetMark": 3, "ReadCursor": 4, "WriteCursor": 4, "DeleteCursor": 2, "TakeLease": 4}

// namingFields has the fields that name a record, by type.
var namingFields = map[string]string{"lease.Config": "Name", "odb.JournalWrite": "Cursor"}

// declaredRecords rejects the use of marks, cursors and leases that bypasses the table of records.
func declaredRecords(f file) []string {
	_, exempt := accessesRecordsByName[f.path]
	if exempt || f.isTest() || isTestSupport(f.pkg()) || f.pkg() == recordPackage || !covers("node/...", f.pkg()) {
		return nil
	}
	return faultyCode(f, func(n ast.Node) string {
		switch n := n.(type) {
		case *ast.CallExpr:
			if method, ok := n.Fun.(*ast.SelectorExpr); ok && len(n.Args) > 0 && namedAccess[method.Sel.Name] == len(n.Args) {
				return method.Sel.Name + " accesses the ODB by name" + recordAdvice
			}
		case *ast.CompositeLit:
			if n.Type != nil && slices.ContainsFunc(n.Elts, func(e ast.Expr) bool { return isUndeclaredName(n.Type, e) }) {
				return types.ExprString(n.Type) + " needs the Name() of a record" + recordAdvice
			}
		}
		return ""
	})
}

func isUndeclaredName(structType, element ast.Expr) bool {
	field, ok := element.(*ast.KeyValueExpr)
	if !ok || types.ExprString(field.Key) != namingFields[types.ExprString(structType)] {
		return false
	}
	return !strings.HasSuffix(types.ExprString(field.Value), ".Name()")
}

func TestRecordsAreUsedByTheirOwners(t *testing.T) {
	row := regexp.MustCompile(`(?m)^\t(\w+) += .*Name: "([^"*]+)\*?", Owner: "([^"]+)"`)
	table := read(t, recordPackage+"/table.go")
	rows := row.FindAllStringSubmatch(table, -1)
	if want := strings.Count(table, "Declaration{"); len(rows) != want {
		t.Fatalf("understood %d of %d declarations: start each with Name and Owner, on one line", len(rows), want)
	}
	files := load(t)
	for _, r := range rows {
		variable, name, owner := r[1], r[2], r[3]
		use := regexp.MustCompile(`\bsmallstate\.` + variable + `\b`)
		if variable == "_" { // a library's record
			use = regexp.MustCompile(`"` + name)
		}
		used := slices.ContainsFunc(files, func(f file) bool {
			return strings.TrimPrefix(f.pkg(), "node/internal/") == owner && !f.isTest() && use.MatchString(f.src)
		})
		if !used {
			t.Errorf("%s does not use the record %s: correct its Owner, or delete its declaration", owner, name)
		}
	}
}
