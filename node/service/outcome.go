package service

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"signalbox.internal/node/library/effect"
	"signalbox.internal/node/library/sqleffect"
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
// a request that the other system rejected; an undeclared operation counts as a
// write. Nodes and both test kits use it to decide whether failed ctx.once work may run again.
func MayHaveEffect(op string, args, result []byte, err error) bool {
	if OutcomeUnknown(err) {
		return true
	}
	does, e := effect.Of(op), AsError(err)
	if does.Is(effect.InCluster) || e != nil && neverSent(e) {
		return false
	}
	if does.Is(effect.ByStatement) {
		return statementsTookEffect(effect.SQLOf(args), e)
	}
	if op == "sql.commit" { // [TransactionEffects] knows whether the transaction has written
		return false
	}
	return does.Writes(args) && !rejected(op, result, e)
}

// rejected reports whether the other system has definitely rejected a write. A file.write that fails with not_found
// was not rejected: the recipient may already have collected the file.
func rejected(op string, result []byte, e *Error) bool {
	group, verb, _ := strings.Cut(op, ".")
	switch {
	case group == "http":
		return responseStatus(result)/100 == 4
	case group == "soap" && e != nil:
		return detailsOf(e).soapRejection()
	case group == "file" && e != nil:
		reason := detailsOf(e).Reason
		return reason == "exists" || reason == "not_allowed" || reason == "not_found" && verb == "move"
	}
	return false
}

// confirmed reports whether an operation that may have had an effect got a definite response. An HTTP
// server error is none, because it can follow the effect or come from a gateway.
func confirmed(op string, result []byte, err error) bool {
	if err != nil || !strings.HasPrefix(op, "http.") {
		return err == nil
	}
	return responseStatus(result) < http.StatusInternalServerError
}

func neverSent(e *Error) bool {
	return detailsOf(e).Sent == false || slices.Contains([]string{CodeArguments, CodeOperation, CodeNoOut, CodeOutDown, CodeNotAllow}, e.Code)
}

var (
	sqlDML       = regexp.MustCompile(`(?is)^(\s|\(|--[^\n]*\n)*(select|with|insert|update|delete|replace|merge)\b`)
	sqlSavepoint = regexp.MustCompile(`(?i)^\s*(savepoint|release|rollback|set\s+(local|transaction|constraints))\b`)
)

// statementsTookEffect is false for reads and for statements that the database rolled back. A
// procedure or DDL may commit before it fails. [TransactionEffects] tracks the other statements
// of an open transaction.
func statementsTookEffect(in effect.SQL, e *Error) bool {
	failed := false
	if e != nil && e.Code == CodeSQL {
		d := detailsOf(e)
		failed = d.SQLState != nil || d.Number != nil || d.Constraint != nil
	}
	return slices.ContainsFunc(in.Statements, func(sql string) bool {
		isPending := in.Transaction != "" && (sqlDML.MatchString(sql) || sqlSavepoint.MatchString(sql))
		isRolledBack := failed && sqlDML.MatchString(sql)
		return !isPending && !isRolledBack && !sqleffect.OnlyReads(sql)
	})
}

// TakesEffect reports whether an operation changes stored state or another system as soon as it is executed.
// The statements of an open SQL transaction do that with its commit. result can be nil.
func TakesEffect(op string, args, result []byte) bool {
	does := effect.Of(op)
	if does.Is(effect.ByStatement) {
		return statementsTookEffect(effect.SQLOf(args), nil)
	}
	return does.Is(effect.Transient) || does.Writes(args) && !rejected(op, result, nil)
}
