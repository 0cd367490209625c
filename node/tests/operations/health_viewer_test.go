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
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/node/wire/alertapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/odb"
)

func TestViewerSeesNoServiceErrors(t *testing.T) {
	n := startHealthNode(t, nodetest.Options{})
	n.Deploy("work", services)
	n.Apply(workChannel + "---\nkind: alert\nname: error-rate\nspec: {condition: error_rate, for: 0s}\n")
	kittest.Must(n.API.Call(t.Context(), accessapi.CreateAccountOp, wire.WithBody(accessapi.CreateAccount{Name: "vera", Role: odb.Viewer})))(t)
	token := kittest.Must(n.API.Call(t.Context(), accessapi.CreateTokenOp, wire.WithBody(accessapi.CreateToken{Account: "vera", NoExpiry: true})))(t)
	viewer := nodetest.NewClient(t, n.Control, n.CA, token.Secret)
	post(t, n, 10, "/work", `{"fail":true}`, http.StatusInternalServerError)
	visible := func(c *client.Client) (status, alerts string) {
		return fmt.Sprintf("%+v", kittest.Must(c.Call(t.Context(), statusapi.GetStatus, wire.None{}))(t).Health), fmt.Sprintf("%+v", kittest.Must(c.Call(t.Context(), alertapi.ListAlerts, wire.None{}))(t))
	}
	testkit.Eventually(t, "the error in the administrator's status and alerts", func() bool {
		status, alerts := visible(n.API)
		return strings.Contains(status, "boom") && strings.Contains(alerts, "boom")
	})
	if status, alerts := visible(viewer); strings.Contains(status+alerts, "boom") || !strings.Contains(alerts, "error-rate") {
		t.Errorf("a viewer gets the status %s and the alerts %s", status, alerts)
	}
}
