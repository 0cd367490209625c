package kittest

import (
	"testing"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/pauseapi"
)

// DeliverRestored releases all backlogs that a restore holds.
func DeliverRestored(t *testing.T, c *client.Client) {
	t.Helper()
	decision := wire.WithBody(pauseapi.RestoreDecision{Decision: pauseapi.Deliver, All: true})
	Must(c.Call(t.Context(), pauseapi.DecideRestored, decision))(t)
}

// SendRestored sends the messages anyway that a resend has held back because they predate a restore. It returns the
// results with theirs replaced.
func SendRestored(t *testing.T, c *client.Client, results []messageapi.Resent) []messageapi.Resent {
	t.Helper()
	for i, r := range results {
		if r.Held && r.Restored {
			results[i] = Must(c.Call(t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{r.ID}, OverwriteNewer: true})))(t).Items[0]
		}
	}
	return results
}
