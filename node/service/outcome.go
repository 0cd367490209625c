package service

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// failureDetails are the fields of [Error.Details] that say how far an operation got.
type failureDetails struct {
	Outcome    any `json:"outcome"`
	Sent       any `json:"sent"`
	Reason     any `json:"reason"`
	SQLState   any `json:"sqlstate"`
	Number     any `json:"number"`
	Constraint any `json:"constraint"`
	Rejected   any `json:"rejected"`
	Status     any `json:"status"`
	Fault      any `json:"fault"`
}

func detailsOf(e *Error) (d failureDetails) {
	if text, err := json.Marshal(e.Details); err == nil && json.Unmarshal(text, &d) == nil {
		return d
	}
	return failureDetails{}
}

// OutcomeUnknown reports whether err, or an error that it wraps, says that an operation may
// have been carried out: a timeout, a cancellation, or a failure after the request was sent.
func OutcomeUnknown(err error) bool {
	switch e := err.(type) { //nolint:errorlint // every error of the chain is inspected
	case nil:
		return false
	case *Error:
		d := detailsOf(e)
		if d.Outcome == "unknown" || d.Sent == true && !d.soapRejection() {
			return true
		}
		timedOut := e.Status == http.StatusGatewayTimeout || e.Code == CodeTimeout || e.Code == CodeCanceled
		return d.Sent != false && (timedOut || OutcomeUnknown(e.Cause))
	case interface{ Unwrap() []error }:
		return slices.ContainsFunc(e.Unwrap(), OutcomeUnknown)
	case interface{ Unwrap() error }:
		if inner := e.Unwrap(); inner != nil {
			return OutcomeUnknown(inner)
		}
	}
	return errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled)
}

// MayHaveEffect reports whether a finished host operation may have changed another system,
// or has an unknown outcome. It is false only for a read, a request that was never sent and
// a request that the other system rejected; an operation that it does not know counts as a
// write. Nodes and both test kits use it to decide whether failed ctx.once work may run again.
func MayHaveEffect(op string, args, result []byte, err error) bool {
	if OutcomeUnknown(err) {
		return true
	}
	e := AsError(err)
	if withinCluster(op) || e != nil && neverSent(e) {
		return false
	}
	switch group, verb, _ := strings.Cut(op, "."); group {
	case "http":
		return httpEffect(args, result)
	case "soap":
		return e == nil || !detailsOf(e).soapRejection()
	case "sql":
		return !slices.Contains([]string{"begin", "commit", "rollback", "fetch", "close", "dialect"}, verb) && sqlEffect(args, e)
	case "file":
		return fileEffect(verb, e)
	}
	return true
}

// confirmed reports whether an operation that may have had an effect got a definite response. An HTTP
// server error is none, because it can follow the effect or come from a gateway.
func confirmed(op string, result []byte, err error) bool {
	if err != nil || !strings.HasPrefix(op, "http.") {
		return err == nil
	}
	var response struct{ Status int }
	return json.Unmarshal(result, &response) == nil && response.Status < http.StatusInternalServerError
}

// withinCluster reports whether an operation itself changes no other system. Nested calls
// report their own operations.
func withinCluster(op string) bool {
	group, _, _ := strings.Cut(op, ".")
	return op == "workflow.read" || slices.Contains([]string{"invoke", "parallel", "respond", "log", "track", "remaining", "call", "outgoing", "kv", "cache", "dictionary", "variable", "secret", "lock", "once", "blob", "xlsx", "zip", "eml", "pgp", "integration", "records"}, group)
}

func neverSent(e *Error) bool {
	return detailsOf(e).Sent == false || slices.Contains([]string{CodeArguments, CodeOperation, CodeNoOut, CodeOutDown, CodeNotAllow}, e.Code)
}

// httpEffect is false for a safe method and for a 4xx response.
func httpEffect(args, result []byte) bool {
	var request struct {
		Method                              string
		JSON, Text, Base64, Blob, Multipart json.RawMessage
	}
	if json.Unmarshal(args, &request) != nil {
		return true
	}
	hasBody := request.JSON != nil || request.Text != nil || request.Base64 != nil || request.Blob != nil || request.Multipart != nil
	if request.Method == "" && !hasBody || slices.Contains([]string{http.MethodGet, http.MethodHead, http.MethodOptions}, request.Method) {
		return false
	}
	var response struct{ Status int }
	return json.Unmarshal(result, &response) != nil || response.Status/100 != 4
}

// fileEffect is false for a read and for a change that the file system rejected. A write
// that fails with not_found counts: the recipient may already have collected the file.
func fileEffect(verb string, e *Error) bool {
	if verb == "list" || verb == "stat" || verb == "read" {
		return false
	}
	if e == nil {
		return true
	}
	reason := detailsOf(e).Reason
	return reason != "exists" && reason != "not_allowed" && (reason != "not_found" || verb != "move")
}

var (
	sqlQuery = regexp.MustCompile(`(?is)^(\s|\(|--[^\n]*\n)*(select|with)\b`)
	sqlDML   = regexp.MustCompile(`(?is)^(\s|\(|--[^\n]*\n)*(select|with|insert|update|delete|replace|merge)\b`)
	sqlWrite = regexp.MustCompile(`(?i)\b(insert|update|delete|merge|into)\b`)
	sqlCall  = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile("([\\pL\\w$.\"`]+)\\s*\\(") })
	// sqlPure matches the keywords and standard functions that may precede a parenthesis in a read.
	sqlPure = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`(?i)^(select|distinct|from|join|on|using|where|and|or|not|in|exists|any|all|as|by|having|union|` +
			`over|filter|when|then|else|values|count|sum|min|max|avg|coalesce|nullif|ifnull|nvl|cast|lower|upper|trim|length|` +
			`substr|substring|concat|round|abs|now|date|extract|to_char|to_date|row_number)$`)
	})
)

var sqlSavepoint = regexp.MustCompile(`(?i)^\s*(savepoint|release|rollback|set\s+(local|transaction|constraints))\b`)

// sqlEffect is false for plain queries and for statements that the database rolled back. A
// procedure or DDL may commit before it fails. [TransactionEffects] tracks the other statements
// of an open transaction.
func sqlEffect(args []byte, e *Error) bool {
	type statement struct{ SQL string }
	var in struct {
		statement
		Statements  []statement
		Transaction string
	}
	if json.Unmarshal(args, &in) != nil {
		return true
	}
	if in.Transaction != "" && (sqlDML.MatchString(in.SQL) || sqlSavepoint.MatchString(in.SQL)) {
		return false
	}
	if len(in.Statements) == 0 {
		in.Statements = []statement{in.statement}
	}
	rejected := false
	if e != nil && e.Code == CodeSQL {
		d := detailsOf(e)
		rejected = d.SQLState != nil || d.Number != nil || d.Constraint != nil
	}
	return slices.ContainsFunc(in.Statements, func(s statement) bool {
		rolledBack := rejected && sqlDML.MatchString(s.SQL)
		return !rolledBack && !plainQuery(s.SQL)
	})
}

// plainQuery reports whether sql is a query that neither writes nor calls a stored function.
// In doubt, as with such words in a literal, it is not.
func plainQuery(sql string) bool {
	if !sqlQuery.MatchString(sql) || sqlWrite.MatchString(sql) {
		return false
	}
	return !slices.ContainsFunc(sqlCall().FindAllStringSubmatch(sql, -1), func(m []string) bool { return !sqlPure().MatchString(m[1]) })
}
