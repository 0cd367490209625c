package operations_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/odb"
)

func TestViewerSeesNoServiceErrors(t *testing.T) {
	n := startHealthNode(t, nodetest.Options{})
	n.Deploy("work", services)
	n.Apply(workChannel + "---\nkind: alert\nname: error-rate\nspec: {condition: error_rate, for: 0s}\n")
	kittest.Must(n.API.CreateAccount(t.Context(), client.CreateAccount{Name: "vera", Role: odb.Viewer}))(t)
	token := kittest.Must(n.API.CreateToken(t.Context(), client.CreateToken{Account: "vera", NoExpiry: true}))(t)
	viewer := nodetest.NewClient(t, n.Control, n.CA, token.Secret)
	post(t, n, 10, "/work", `{"fail":true}`, http.StatusInternalServerError)
	visible := func(c *client.Client) (status, alerts string) {
		return fmt.Sprintf("%+v", kittest.Must(c.Status(t.Context()))(t).Health), fmt.Sprintf("%+v", kittest.Must(c.Alerts(t.Context()))(t))
	}
	testkit.Eventually(t, "the error in the administrator's status and alerts", func() bool {
		status, alerts := visible(n.API)
		return strings.Contains(status, "boom") && strings.Contains(alerts, "boom")
	})
	if status, alerts := visible(viewer); strings.Contains(status+alerts, "boom") || !strings.Contains(alerts, "error-rate") {
		t.Errorf("a viewer gets the status %s and the alerts %s", status, alerts)
	}
}
