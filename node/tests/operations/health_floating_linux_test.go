package operations_test

import (
	"testing"

	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire/healthapi"
)

// The interface does not exist, so the first attempt to use the address causes a finding.
func TestFloatingAddressWaitsForResume(t *testing.T) {
	n := startHealthNode(t, nodetest.Options{Settings: map[string]string{"floating_address": "192.0.2.100/24 none0"}})
	attempted, paused := "inactive node/"+n.Name, "paused cluster/signalbox"
	expect(t, n, healthapi.HealthWarning, attempted)
	pauseStopped(t, n)
	n = nodetest.Start(t, nodetest.Options{Dir: n.Dir})
	n.Apply(`{kind: outgoing, name: inbox, spec: {type: folder, folder: {root: inbox}}}`)
	expect(t, n, healthapi.HealthWarning, paused)
	resume(t, n, "cluster/floating-address")
	expect(t, n, healthapi.HealthWarning, paused, attempted)
}
