package sqleffect

import (
	"regexp"
	"slices"
	"strings"
)

var (
	queryStart = regexp.MustCompile(`(?i)^(?:[\s(]|--[^\n]*\n|/\*(?:[^*]|\*+[^*/])*\*+/)*(select|with|values|table)\b`)
	// mysqlSyntax matches what starts code in MySQL, but a comment or a literal in other databases.
	mysqlSyntax = regexp.MustCompile(`/\*M?!|\\'`)
	// lastingFunction matches the functions whose effect outlasts a rollback.
	lastingFunction = regexp.MustCompile(`^(setval|get_lock|pg_(try_)?advisory\w+)$`)
)

// QueryKeyword returns the first word of a query, or "" for any other statement.
func QueryKeyword(sql string) string {
	if start := queryStart.FindStringSubmatch(sql); start != nil {
		return start[1]
	}
	return ""
}

// TextChanges reports whether the text of a statement shows that it does more than read. It may write, lock,
// advance a sequence or continue with another statement.
func TextChanges(sql string) bool {
	return QueryKeyword(sql) == "" || inAnyDialect(sql, tokens.changesState)
}

// OnlyReads reports whether a statement is known to change nothing in any database. Unlike [TextChanges],
// it distrusts functions that are not standard.
func OnlyReads(sql string) bool {
	mayChange := func(code tokens) bool { return code.changesState() || code.callsStoredFunction() }
	return QueryKeyword(sql) != "" && !inAnyDialect(sql, mayChange)
}

func inAnyDialect(sql string, applies func(tokens) bool) bool {
	if applies(tokenize(sql, "")) {
		return true
	}
	return mysqlSyntax.MatchString(sql) && applies(tokenize(strings.ReplaceAll(sql, "/*M!", "/*!"), "mysql"))
}

func (code tokens) changesState() bool {
	for i, token := range code {
		locks := (token == "update" || token == "share") && slices.Contains([]string{"for", "key", "in"}, code.at(i-1))
		continues := token == "commit" || token == ";" && code.at(i+1) != ""
		if locks || continues || lastingFunction.MatchString(token) {
			return true
		}
	}
	return code.changesRows() || code.advancesCounter()
}

// callsStoredFunction counts a qualified or quoted name as stored, even if a standard function has that name.
func (code tokens) callsStoredFunction() bool {
	for i, token := range code {
		if code.at(i+1) == "(" && (code.at(i-1) == "." || strings.ContainsAny(token, "\"`]")) {
			return true
		}
	}
	return slices.ContainsFunc(code.calls(), func(name string) bool { return !standardFunctions[name] })
}
