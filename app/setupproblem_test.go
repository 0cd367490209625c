package app

import (
	"errors"
	"net/http"
	"testing"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire/hostapi"
)

func TestRejectedPassphraseIsReportedAtItsField(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		action  hostapi.SetupAction
		status  int
		atField bool
	}{
		{hostapi.SetupRestore, http.StatusForbidden, true},
		{hostapi.SetupRestore, http.StatusUnprocessableEntity, false},
		{hostapi.SetupJoin, http.StatusForbidden, false},
	} {
		p, ok := errors.AsType[*api.Problem](setupProblem(c.action, &api.Problem{Status: c.status}))
		if !ok || p.Status != http.StatusUnprocessableEntity {
			t.Fatalf("%+v: got %v", c, p)
		}
		if atField := len(p.Errors) == 1 && p.Errors[0].Pointer == "/setup/passphrase"; atField != c.atField {
			t.Errorf("%+v: got %+v", c, p.Errors)
		}
	}
}
