package kittest

import (
	"errors"
	"strings"
	"testing"

	"signalbox.internal/node/api"
)

// Check ends the test if err is not nil.
func Check(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}

// Must returns the result of a call, or ends the test if the call failed: Must(os.Open(name))(t).
func Must[T any](value T, err error) func(testing.TB) T {
	return func(tb testing.TB) T {
		tb.Helper()
		Check(tb, err)
		return value
	}
}

// WantText fails the test for each part that got does not contain.
func WantText(tb testing.TB, got string, parts ...string) {
	tb.Helper()
	for _, part := range parts {
		if !strings.Contains(got, part) {
			tb.Errorf("got %q, want it to contain %q", got, part)
		}
	}
}

// WantNoText fails the test for each part that got contains.
func WantNoText(tb testing.TB, got string, parts ...string) {
	tb.Helper()
	for _, part := range parts {
		if strings.Contains(got, part) {
			tb.Errorf("got %s, want it without %q", got, part)
		}
	}
}

// WantProblem fails the test unless err is a response of the admin API with this status and text.
func WantProblem(tb testing.TB, err error, status int, text string) {
	tb.Helper()
	p, ok := errors.AsType[*api.Problem](err)
	if !ok || p.Status != status || !strings.Contains(p.Error(), text) {
		tb.Errorf("got %v, want %d with %q", err, status, text)
	}
}
