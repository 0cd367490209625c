package reference

import (
	"go/ast"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// codeUse is what the sources reveal about an error code.
type codeUse struct {
	place    string // of its first occurrence
	statuses []int  // HTTP statuses that appear next to it
}

var (
	codeText     = regexp.MustCompile(`^[a-z][a-z0-9_]*(\.[a-z0-9_]+)?$`)
	codePart     = regexp.MustCompile(`^"[a-z_.]+"$`)
	codeConstant = regexp.MustCompile(`^[cC]ode[A-Z]`)
)

// scanCodes finds error codes by the four ways in which the sources write them: a constant named
// Code… or code…, a field named Code, the value after an HTTP error status in a call or a struct
// literal, and the first argument of fault.New. The code of a rejection is a cause, not an error code.
func scanCodes(src *sources) map[string]*codeUse {
	found := map[string]*codeUse{}
	for _, f := range src.files {
		note := func(e ast.Expr, status int) {
			text, ok := src.text(f.Name.Name, e, nil)
			if !ok && isComputedCode(e) {
				text = "a code that is built at run time"
			} else if !ok || !codeText.MatchString(text) {
				return
			}
			if found[text] == nil {
				found[text] = &codeUse{place: src.fset.Position(e.Pos()).String()}
			}
			if use := found[text]; status != 0 && !slices.Contains(use.statuses, status) {
				use.statuses = append(use.statuses, status)
			}
		}
		afterStatus := func(list []ast.Expr) {
			for i := 1; i < len(list); i++ {
				if status := errorStatus(list[i-1]); status != 0 {
					note(list[i], status)
				}
			}
		}
		ast.Inspect(f, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.ValueSpec:
				for i, value := range n.Values {
					if codeConstant.MatchString(n.Names[i].Name) || f.Name.Name == "fault" {
						note(value, 0)
					}
				}
			case *ast.CompositeLit:
				if reasonLiterals(n, []string{reasonType, templateType}) != nil {
					return false
				}
				note(fieldOf(n, "Code"), errorStatus(fieldOf(n, "Status")))
				afterStatus(n.Elts)
			case *ast.CallExpr:
				if nameOf(n.Fun) == "fault.New" {
					note(n.Args[0], 0)
				}
				afterStatus(n.Args)
			}
			return true
		})
	}
	return found
}

// isComputedCode reports whether e looks like kind+".not_found", whose values the scan cannot list.
func isComputedCode(e ast.Expr) bool {
	sum, ok := e.(*ast.BinaryExpr)
	return ok && slices.ContainsFunc([]ast.Expr{sum.X, sum.Y}, func(part ast.Expr) bool {
		lit, ok := part.(*ast.BasicLit)
		return ok && codePart.MatchString(lit.Value)
	})
}

// errorStatus returns the value of a 4xx or 5xx constant of net/http or of the literal 499, otherwise 0.
func errorStatus(e ast.Expr) int {
	if lit, ok := e.(*ast.BasicLit); ok && lit.Value == "499" {
		return 499
	}
	name, ok := strings.CutPrefix(nameOf(e), "http.Status")
	for status := 400; ok && status < 600; status++ {
		if strings.ReplaceAll(http.StatusText(status), " ", "") == name {
			return status
		}
	}
	return 0
}

// undocumented returns the statuses of u that are not in documented.
func (u *codeUse) undocumented(documented []int) []string {
	var missing []string
	for _, status := range u.statuses {
		if !slices.Contains(documented, status) {
			missing = append(missing, strconv.Itoa(status))
		}
	}
	return missing
}
