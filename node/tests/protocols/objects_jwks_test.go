package protocols_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/statusapi"
)

func TestUnusableKeyURLAppearsInStatus(t *testing.T) {
	t.Parallel()
	provider := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(provider.Close)
	n := nodetest.Start(t, nodetest.Options{})
	n.Apply(fmt.Sprintf(`{kind: security, name: idp, spec: {type: jwt, algorithms: [ES256], jwks_url: %q, jwks_allow: [127.0.0.1]}}`, provider.URL))
	testkit.Succeeds(t, func() error {
		status, err := n.API.Call(t.Context(), statusapi.GetStatus, wire.None{})
		if err != nil {
			return err
		}
		problems, err := n.API.List(t.Context(), statusapi.ListProblems, wire.None{})
		if text := fmt.Sprint(problems); err == nil && (status.Problems != 1 || !strings.Contains(text, "jwks_url is unusable") || !strings.Contains(text, "status 404")) {
			err = fmt.Errorf("the status counts %d problems: %s", status.Problems, text)
		}
		return err
	})
}
