package admin_test

import (
	"context"
	"net/http"
	"strings"
	"testing"

	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/odb"
)

func TestIntegrationRequiresEveryMember(t *testing.T) {
	t.Parallel()
	r := newRigWith(t, func(cfg *parts, _ *box) {
		cfg.RequireUpgraded = func(context.Context, string) error { return odb.Errorf(odb.Invalid, "", "", "node old lacks it") }
	})
	const body = `{"model": {"version": 1, "name": "a", "source": {"format": "json", "channel": {"method": "POST", "path": "/a"}},
		"targets": [{"name": "t", "unchanged": true, "publish": {"broker": "topic", "topic": "t"}}]}}`
	if got := r.call(t, "POST", "/api/v1/integration-editor/save", body); !strings.Contains(string(got.body), "node old lacks it") {
		t.Errorf("got %s; want a rejection that names the node", got.body)
	}
}

func TestSampleRequiresTheRoleForContent(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	create(t, r.as(t, odb.Admin), "monitoring", "main", `{"messages":{"read_role":"admin"}}`)
	in := integrationapi.PreviewRequest{Sample: &integrationapi.Sample{Message: "any"}}
	problemOf(t, r.as(t, odb.Developer).Do(t.Context(), integrationapi.PreviewIntegration, wire.WithBody(in)), http.StatusForbidden)
}
