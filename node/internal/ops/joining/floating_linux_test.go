package joining_test

import (
	"testing"

	"signalbox.internal/node/config"
	"signalbox.internal/node/internal/ops/joining"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire/joinapi"
)

// A box that joins gets the floating address of the cluster into its settings.
func TestFloatingAddress(t *testing.T) {
	t.Parallel()
	const floating = "192.0.2.100/24 none0" // no box has this interface
	n := nodetest.Start(t, nodetest.Options{Settings: map[string]string{"floating_address": floating, "network": "bench"}})
	j := startJoin(t, "two", joining.Config{Token: n.JoinToken(joinapi.CreateJoinToken{}).Token})
	if err := <-j.done; err != nil {
		t.Fatal(err)
	}
	cfg, _, err := config.Load(j.dir, nil, nil)
	if err != nil || cfg.FloatingAddress != floating {
		t.Errorf("its floating_address is %q (%v)", cfg.FloatingAddress, err)
	}
}
