package acme

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"unicode"

	protocol "github.com/mholt/acmez/v3/acme"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/api/failure"
	"signalbox.internal/node/wire/acmeapi"
	"signalbox.internal/odb/message"
	"signalbox.internal/odb/textlimit"
)

const maxErrorText = 1000

// errNotStored is a failure of the ODB, which says nothing about the CA.
var errNotStored = errors.New("store the state of the order")

// notStored marks an error of the ODB, which can be nil.
func notStored(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%w: %w", errNotStored, err)
}

func cause(code string) *base.Cause { return base.NewCause(code) }

// accountError is a failed registration.
type accountError struct{ error }

func (e *accountError) Error() string { return "register account: " + e.error.Error() }
func (e *accountError) Unwrap() error { return e.error }

// validationError is a challenge that failed, or that the CA does not offer.
type validationError struct {
	host, challenge string
	problem         *protocol.Problem // nil if it is not offered
}

func (e *validationError) Error() string {
	if e.problem == nil {
		return fmt.Sprintf("the CA does not offer %s for %s", e.challenge, e.host)
	}
	return fmt.Sprintf("the CA could not verify %s on port %s (%s): %s", e.host, e.port(), e.challenge, e.problem.Detail)
}

func (e *validationError) port() string {
	if e.challenge == protocol.ChallengeTypeHTTP01 {
		return "80"
	}
	return "443"
}

func (e *validationError) code() string {
	if e.problem == nil {
		return acmeapi.CauseNoChallenge
	}
	switch e.problem.Type {
	case protocol.ProblemTypeDNS:
		return acmeapi.CauseHostUnknown
	case protocol.ProblemTypeCAA:
		return acmeapi.CauseHostRejected
	case protocol.ProblemTypeConnection:
		return acmeapi.CauseHostUnreachable
	}
	// For TLS-ALPN-01, Pebble reports a closed port with the type unauthorized.
	if strings.HasPrefix(e.problem.Detail, "Failed to connect") {
		return acmeapi.CauseHostUnreachable
	}
	return acmeapi.CauseWrongServer
}

// validationErrors has one error for each challenge type that was tried.
type validationErrors []*validationError

func (all validationErrors) Error() string {
	texts := make([]string, len(all))
	for i, e := range all {
		texts[i] = e.Error()
	}
	return strings.Join(texts, "; ")
}

// Diagnose implements [failure.Diagnoser]. It describes the first challenge that the CA offered.
func (all validationErrors) Diagnose() (code string, params map[string]string) {
	first := all[0]
	if first.problem == nil {
		first = all[len(all)-1]
	}
	return first.code(), map[string]string{"host": printable(first.host), "port": first.port()}
}

// problemOf returns the CA's problem document, which the library wraps as a value or as a pointer.
func problemOf(err error) (protocol.Problem, bool) {
	if p, ok := errors.AsType[*protocol.Problem](err); ok && p != nil {
		return *p, true
	}
	return errors.AsType[protocol.Problem](err)
}

// explain describes a failed attempt, and reports whether the CA has processed and rejected it.
func explain(err error, t *transport) (notice *base.Notice, rejected bool) {
	notice = &base.Notice{Text: printable(err.Error())}
	problem, isProblem := problemOf(err)
	if isProblem {
		notice.Text = printable("the CA responded: " + describe(problem))
	}
	_, isAccount := errors.AsType[*accountError](err)
	switch {
	case t.throttled || problem.Type == protocol.ProblemTypeRateLimited:
		notice.Cause = cause(acmeapi.CauseThrottled)
	case t.status >= http.StatusInternalServerError:
		notice.Cause = cause(base.CauseServerError)
		return notice, false
	case !isProblem:
		notice.Cause = cmp.Or(message.CauseOf(err), failure.Classify(err), cause(acmeapi.CauseOrderFailed))
		return notice, t.status != 0
	case isAccount || problem.Type == protocol.ProblemTypeUserActionRequired:
		notice.Cause = cause(acmeapi.CauseAccountRejected)
	case isAboutHost(problem):
		notice.Cause = cause(acmeapi.CauseHostRejected)
	default:
		notice.Cause = cause(acmeapi.CauseOrderFailed)
	}
	return notice, true
}

func isAboutHost(p protocol.Problem) bool {
	switch p.Type {
	case protocol.ProblemTypeRejectedIdentifier, protocol.ProblemTypeUnsupportedIdentifier, protocol.ProblemTypeCAA:
		return true
	}
	return len(p.Subproblems) > 0
}

func describe(p protocol.Problem) string {
	parts := []string{fmt.Sprintf("%s (%s)", p.Detail, strings.TrimPrefix(p.Type, protocol.ProblemTypeNamespace))}
	for _, sub := range p.Subproblems {
		parts = append(parts, sub.Identifier.Value+": "+sub.Detail)
	}
	return strings.Join(parts, "; ")
}

// printable returns a CA's text as one short line without control characters.
func printable(text string) string {
	words := strings.FieldsFunc(text, func(r rune) bool { return unicode.IsSpace(r) || !unicode.IsPrint(r) })
	return textlimit.Runes(strings.Join(words, " "), maxErrorText)
}
