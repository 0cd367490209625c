package rules_test

import (
	"fmt"
	"go/ast"
	"go/types"
	"regexp"
	"strings"
)

// failsIfOpen matches the functions of os, and the methods of a value named root, that Windows
// rejects while a file is open.
var failsIfOpen = regexp.MustCompile(`^(os|(.+\.)?root)\.(Rename|Remove|RemoveAll|Truncate)$`)

// waitsForBusyFiles requires package hostfs for renaming, deleting and truncating by name.
func waitsForBusyFiles(f file) []string {
	unixOnly := strings.HasSuffix(f.path, "_linux.go") || strings.HasSuffix(f.path, "_unix.go")
	if f.isTest() || isTestSupport(f.pkg()) || f.pkg() == "odb/hostfs" || unixOnly {
		return nil
	}
	var retry *ast.CallExpr
	return faultyCode(f, func(n ast.Node) string {
		switch n := n.(type) {
		case *ast.CallExpr:
			if types.ExprString(n.Fun) == "hostfs.Retry" {
				retry = n
			}
		case *ast.SelectorExpr:
			if name := types.ExprString(n); failsIfOpen.MatchString(name) && (retry == nil || n.Pos() > retry.End()) {
				return fmt.Sprintf("%s fails on Windows while any program has the file open: close it, then use hostfs.%s or hostfs.Retry", name, n.Sel.Name)
			}
		}
		return ""
	})
}
