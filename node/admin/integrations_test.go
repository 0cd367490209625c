package admin_test

import (
	"context"
	"net/http"
	"testing"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/wire/integrations"
)

func inventoryCalls(t *testing.T, c *client.Client) {
	t.Helper()
	ctx := t.Context()
	must2(0, c.StarterCode(ctx, integrations.CodeRequest{Name: "orders", Language: "python", Target: "file"}, new(any)))(t)
	must2(0, c.Integrations(ctx, new(any)))(t)
	err := c.Integration(ctx, "none", new(any))
	problemOf(t, err, http.StatusNotFound)
	err = c.DeleteIntegration(ctx, "none", integrations.DeleteRequest{}, new(any))
	problemOf(t, err, http.StatusNotFound)
	for _, act := range []func(context.Context, string) error{c.PauseIntegration, c.ResumeIntegration, c.RunIntegration} {
		problemOf(t, act(ctx, "none"), http.StatusNotFound)
	}
}
