package components_test

import (
	"testing"

	"signalbox.internal/node/internal/connector/sourcetest"
	"signalbox.internal/node/tests/kittest"
)

func TestMain(m *testing.M) {
	sourcetest.RunNodeIfChild()
	kittest.Main(m)
}
