package definitions

import (
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/node/admin/client"
)

func TestExplainLostToken(t *testing.T) {
	t.Parallel()
	for code, want := range map[string]bool{client.CodeUnauthorized: true, client.CodeForbidden: false} {
		err := explainLostToken(fmt.Errorf("verify: %w", &client.Problem{Code: code}))
		if strings.Contains(err.Error(), "node restarted") != want {
			t.Errorf("%s: got %v", code, err)
		}
	}
}
