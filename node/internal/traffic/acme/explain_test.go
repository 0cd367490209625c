package acme

import (
	"testing"

	protocol "github.com/mholt/acmez/v3/acme"

	"signalbox.internal/node/wire/acmeapi"
)

func TestClosedPortIsNoWrongServer(t *testing.T) {
	t.Parallel()
	for detail, want := range map[string]string{
		"Failed to connect to 127.0.0.1:5002 for the tls-alpn-01 challenge": acmeapi.CauseHostUnreachable,
		"Incorrect validation certificate for tls-alpn-01 challenge":        acmeapi.CauseWrongServer,
	} {
		failed := validationError{problem: &protocol.Problem{Type: protocol.ProblemTypeUnauthorized, Detail: detail}}
		if got := failed.code(); got != want {
			t.Errorf("%s: got %s, want %s", detail, got, want)
		}
	}
}
