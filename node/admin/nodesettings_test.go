package admin_test

import (
	"testing"

	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/supportapi"
	"signalbox.internal/odb"
)

func TestNodeSettings(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	settings := must2(r.as(t, odb.Admin).List(t.Context(), supportapi.ListNodeSettings, wire.Name{Name: "node-2"}))(t)
	if len(settings) != 1 || settings[0].Value != "node-2" {
		t.Errorf("got %+v, want the settings of node-2", settings)
	}
	problemOf(t, second(r.as(t, odb.Developer).List(t.Context(), supportapi.ListNodeSettings, wire.Name{Name: "node-2"})), 403)
}
