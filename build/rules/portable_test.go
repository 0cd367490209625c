package rules_test

import (
	"go/ast"
	"go/types"
	"regexp"
)

func isProduct(f file) bool { return !f.isTest() && !isTestSupport(f.pkg()) }

// literalPaths allows filepath.Glob only with a literal pattern.
func literalPaths(f file) []string {
	if !isProduct(f) {
		return nil
	}
	return faultyCode(f, func(n ast.Node) string {
		call, ok := n.(*ast.CallExpr)
		if !ok || types.ExprString(call.Fun) != "filepath.Glob" {
			return ""
		}
		if _, isLiteral := call.Args[0].(*ast.BasicLit); isLiteral {
			return ""
		}
		return "filepath.Glob reads the directory's name as a pattern too: use fs.Glob(os.DirFS(dir), pattern)"
	})
}

var (
	errorNumber = regexp.MustCompile(`^syscall\.E[A-Z0-9]+$`)
	unixFile    = regexp.MustCompile(`_(unix|linux|darwin|bsd)\.go$`)
)

// portableErrors confines Unix error numbers to files for Unix.
func portableErrors(f file) []string {
	if !isProduct(f) || f.pkg() == "odb/syserr" || unixFile.MatchString(f.path) {
		return nil
	}
	return faultyCode(f, func(n ast.Node) string {
		if sel, ok := n.(*ast.SelectorExpr); ok && errorNumber.MatchString(types.ExprString(sel)) {
			return "Windows does not return syscall." + sel.Sel.Name + ": use odb/syserr"
		}
		return ""
	})
}
