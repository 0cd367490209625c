package cli_test

import (
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/platform/pgp/pgptest"
)

func TestPGPGuide(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	followConnectionGuide(t, "../reference/pgp.md", "$(mktemp -d)", pgptest.New(t).Home)
}
