package app

import (
	"errors"
	"net/http"
	"testing"

	"signalbox.internal/node/admin/client"
)

func TestRejectedPassphraseIsReportedAtItsField(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		action  client.SetupAction
		status  int
		atField bool
	}{
		{client.SetupRestore, http.StatusForbidden, true},
		{client.SetupRestore, http.StatusUnprocessableEntity, false},
		{client.SetupJoin, http.StatusForbidden, false},
	} {
		p, ok := errors.AsType[*client.Problem](setupProblem(c.action, &client.Problem{Status: c.status}))
		if !ok || p.Status != http.StatusUnprocessableEntity {
			t.Fatalf("%+v: got %v", c, p)
		}
		if atField := len(p.Errors) == 1 && p.Errors[0].Pointer == "/setup/passphrase"; atField != c.atField {
			t.Errorf("%+v: got %+v", c, p.Errors)
		}
	}
}
