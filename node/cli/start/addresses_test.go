package start

import (
	"testing"

	"signalbox.internal/node/cli/command"
)

func TestFallbackSkipsTheDiscoveryPort(t *testing.T) {
	t.Parallel()
	ports := newAddresses(command.Box{})
	ports.take("127.0.0.1:7946")
	got, err := ports.next("127.0.0.1:7946", 1, 0)
	if err != nil || got == "127.0.0.1:7947" {
		t.Errorf("got %q, %v; want a port other than that of discovery", got, err)
	}
}
