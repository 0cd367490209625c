package cli_test

import (
	"testing"

	"signalbox.internal/build/testkit"
)

func TestWebSocketGuide(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	needPrograms(t, "node")
	demoGuide(t, "../reference/connections/websocket.md")
}
