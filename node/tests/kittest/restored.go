package kittest

import (
	"testing"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/pause"
)

// DeliverRestored releases all backlogs that a restore holds.
func DeliverRestored(t *testing.T, c *client.Client) {
	t.Helper()
	decision := wire.Body[pause.RestoreDecision]{Body: pause.RestoreDecision{Decision: pause.Deliver, All: true}}
	Must(client.Call(t.Context(), c, pause.DecideRestored, decision))(t)
}
