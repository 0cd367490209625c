package integration_test

import (
	"strings"
	"testing"

	"signalbox.internal/node/nodetest"
)

func TestConversions(t *testing.T) {
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	n.Deploy("check", string(read(t, "testdata/mapper/conversions.ts")))
	if _, failures := admin(t, n, "services/check/invoke", 0); strings.TrimSpace(failures) != "[]" {
		t.Error(strings.ReplaceAll(failures, `","`, "\n"))
	}
}
