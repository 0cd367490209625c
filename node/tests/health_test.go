package tests_test

import (
	"context"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
)

// A node is alive as long as its port answers, and tells how it is in a line.
func TestAlive(t *testing.T) {
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{Settings: map[string]string{"traffic": testkit.Address(t)}})
	ctx, cancel := context.WithTimeout(t.Context(), testkit.Patience)
	defer cancel()
	if err := n.Alive(ctx); err != nil {
		t.Errorf("a node that works: %v", err)
	}
	if got := n.Health(); got.Nodes != 1 || got.Up != 1 || got.ODBAway || !strings.HasSuffix(got.String(), ", 1 of 1 nodes up") {
		t.Errorf("it is %+v: %s", got, got)
	}
	if err := n.Stop(); err != nil {
		t.Fatal(err)
	}
	if err := n.Alive(ctx); err == nil || !strings.Contains(err.Error(), "traffic port") {
		t.Errorf("a node that ended: %v", err)
	}
}

// The watchdog's probe passes whether or not proxy_protocol covers the node's own address.
func TestAliveWithProxyProtocol(t *testing.T) {
	t.Parallel()
	for _, proxies := range []string{"127.0.0.0/8", "192.0.2.1"} {
		n := nodetest.Start(t, nodetest.Options{Settings: map[string]string{"proxy_protocol": proxies}})
		if err := n.Alive(t.Context()); err != nil {
			t.Errorf("with proxy_protocol = %s: %v", proxies, err)
		}
	}
}
